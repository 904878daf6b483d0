/** Three running brokers that speak the Kafka protocol. */
export interface Cluster extends AsyncDisposable {
  /** `host:port,host:port,...` */
  readonly servers: string;
  /** The WebSocket URLs, which only Flotilla has. */
  readonly urls?: readonly string[];
  readonly dataDirectories: readonly string[];
  pids(): number[];
  /** The CPU time that the brokers' JIT compilers have used so far. */
  compilersMs(): Promise<number>;
  /** Throws if a broker has exited. */
  assertRunning(): void;
}

export interface ClusterOptions {
  /** An existing directory for configs, logs and data. The caller removes it. */
  readonly directory: string;
  /**
   * A prefix for each broker's command line, such as `nsenter` and its options. The prefix command
   * must exec the broker, so that the broker keeps the same pid.
   */
  readonly wrapper: readonly string[];
}
