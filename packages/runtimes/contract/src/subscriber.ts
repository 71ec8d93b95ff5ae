/** The connection of a client that has asked for event notifications, as the runtime of a node sees it. */

export interface Subscriber {
  /** Sends one event as JSON. It never waits for the client. */
  send(json: string): void
  /** Closes the connection after the events that were sent. */
  end(reason: string): void
  /** Calls the listener later, when the connection has closed, or when it is certain that it will never open. */
  onClosed(listener: () => void): void
}
