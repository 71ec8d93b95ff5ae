/** Formats the lags that all tables and charts of the forwarding benchmark show. */

export const formatLag = (ms: number): string => (ms === 0 ? '0' : ms < 1000 ? `${ms} ms` : `${ms / 1000} s`)
