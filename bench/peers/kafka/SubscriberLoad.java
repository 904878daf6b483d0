import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;

/**
 * One producer at a fixed rate, and many subscribers at the end of its partition. Latency runs from
 * the time a record is due until the last subscriber has received it.
 */
final class SubscriberLoad implements AutoCloseable {
  /** The default of a consumer's fetch.max.wait.ms. */
  private static final int MAX_WAIT_MS = 500;

  private static final long DRAIN_NANOS_MAX = 30_000_000_000L;

  private final Selector selector;
  private final List<Subscriber> subscribers = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();
  private final Histogram micros = new Histogram(3);
  private long firstOffset;
  private int delivered;

  private static final class Sent {
    long dueNanos;
    int receivers;
  }

  private SubscriberLoad() throws IOException {
    selector = Selector.open();
  }

  static Map<String, Double> run(Command command) throws Exception {
    try (var load = new SubscriberLoad()) {
      return load.measure(command);
    }
  }

  @Override
  public void close() throws IOException {
    selector.close();
    for (Subscriber subscriber : subscribers) subscriber.channel.close();
  }

  private Map<String, Double> measure(Command command) throws Exception {
    String topic = command.text("topic");
    byte[] value = command.newValue();
    long intervalNanos = 1_000_000_000L / command.number("rate");
    try (var producer = command.newProducer()) {
      firstOffset = producer.send(new ProducerRecord<>(topic, value)).get().offset() + 1;
      Node leader = producer.partitionsFor(topic).get(0).leader();
      boolean wantsSessions = command.has("sessions");
      for (int i = 0; i < command.number("subscribers"); i++) connect(leader, topic, wantsSessions);
      for (Subscriber subscriber : subscribers) subscriber.fetch(MAX_WAIT_MS);
      var window = new Window(command);
      for (long due = System.nanoTime(); window.isRunning(due); due += intervalNanos) {
        while (System.nanoTime() < due) poll(window);
        var record = new Sent();
        record.dueNanos = due;
        sent.add(record);
        producer.send(new ProducerRecord<>(topic, value));
      }
      while (delivered < sent.size()) {
        if (System.nanoTime() > window.endNanos + DRAIN_NANOS_MAX) {
          throw new IllegalStateException("Some records did not reach every subscriber.");
        }
        poll(window);
      }
      window.end();
      if (wantsSessions) closeSessions();
    }
    return Map.of("p50Ms", micros.getValueAtPercentile(50) / 1000.0);
  }

  /**
   * Connects one subscriber and waits for its first fetch response. Connecting the subscribers one
   * at a time keeps the broker's accept queue from overflowing.
   */
  private void connect(Node leader, String topic, boolean wantsSession) throws IOException {
    var channel = SocketChannel.open(new InetSocketAddress(leader.host(), leader.port()));
    var subscriber = new Subscriber(channel, topic, firstOffset, wantsSession);
    subscribers.add(subscriber);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    subscriber.fetch(0);
    while (!subscriber.read()) Thread.onSpinWait();
    if (wantsSession && !subscriber.hasSession()) {
      throw new IllegalStateException("Subscriber " + subscribers.size() + " got no fetch session.");
    }
    channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, subscriber);
  }

  private void closeSessions() throws IOException {
    selector.close();
    for (Subscriber subscriber : subscribers) {
      subscriber.channel.configureBlocking(true);
      while (!subscriber.read()) Thread.onSpinWait();
      subscriber.closeSession();
    }
    for (Subscriber subscriber : subscribers) {
      while (!subscriber.read()) Thread.onSpinWait();
    }
  }

  private void poll(Window window) throws IOException {
    selector.select(1);
    for (SelectionKey key : selector.selectedKeys()) {
      var subscriber = (Subscriber) key.attachment();
      long from = subscriber.offset;
      if (!subscriber.read()) continue;
      for (long offset = from; offset < subscriber.offset; offset++) {
        Sent record = sent.get((int) (offset - firstOffset));
        if (++record.receivers < subscribers.size()) continue;
        delivered++;
        if (window.contains(record.dueNanos)) {
          micros.recordValue((System.nanoTime() - record.dueNanos) / 1000);
        }
      }
      subscriber.fetch(MAX_WAIT_MS);
    }
    selector.selectedKeys().clear();
  }
}
