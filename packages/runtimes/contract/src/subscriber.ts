/**
 * The connection to a client that has subscribed to event notifications. A node's runtime sends the events through it.
 */

export interface Subscriber {
  /** Sends one event as JSON. It returns at once, and never waits for the client to read. */
  send(json: string): void
  /** Closes the connection with this reason, after delivering the events that were already sent. */
  end(reason: string): void
  /**
   * Registers a listener that is called asynchronously when the connection has closed, or when it is certain never to
   * open.
   */
  onClosed(listener: () => void): void
}
