import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Producers that send records without keys as fast as they can. Only acknowledged records count
 * toward the throughput. With the option `consumers`, that many consumers each read the whole topic
 * meanwhile, and a record counts only once all of them have it too.
 */
final class ProduceLoad implements Callback {
  /** The measurement ends early after this many bytes, to limit disk use on fast machines. */
  private static final long BYTES_MAX = 4L << 30;

  private final LongAdder acknowledged = new LongAdder();
  private final AtomicReference<Exception> failure = new AtomicReference<>();
  private final List<LongAdder> consumed = new ArrayList<>();
  private volatile boolean isStopped;

  static Map<String, Double> run(Command command) throws Exception {
    return new ProduceLoad().measure(command);
  }

  /** Writes a fixed number of records, the same number to each partition. */
  static Map<String, Double> fill(Command command) throws Exception {
    var load = new ProduceLoad();
    String topic = command.text("topic");
    int partitions = command.number("partitions");
    byte[] value = command.newValue();
    try (var producer = command.newProducer()) {
      for (int left = command.number("records"); left > 0; left--) {
        producer.send(new ProducerRecord<>(topic, left % partitions, null, value), load);
      }
    }
    if (load.failure.get() != null) throw load.failure.get();
    return Map.of();
  }

  @Override
  public void onCompletion(RecordMetadata metadata, Exception error) {
    if (error == null) acknowledged.increment();
    else fail(error);
  }

  private Map<String, Double> measure(Command command) throws Exception {
    String topic = command.text("topic");
    byte[] value = command.newValue();
    var producers = new ArrayList<KafkaProducer<byte[], byte[]>>();
    Map<String, Double> figures;
    var consumers = new ArrayList<Thread>();
    try {
      int consumerCount = command.has("consumers") ? command.number("consumers") : 0;
      for (int i = 0; i < consumerCount; i++) consumers.add(startConsumer(command));
      for (int i = 0; i < command.number("producers"); i++) producers.add(command.newProducer());
      for (var producer : producers) new Thread(() -> send(producer, topic, value)).start();
      figures = count(new Window(command), value.length);
    } finally {
      isStopped = true;
      // Records that are still buffered do not count, and flushing them would take seconds.
      for (var producer : producers) producer.close(Duration.ZERO);
      for (var consumer : consumers) consumer.join();
    }
    if (failure.get() != null) throw failure.get();
    long stored = Topics.endOffsets(command).values().stream().mapToLong(Long::longValue).sum();
    if (stored < acknowledged.sum()) {
      throw new IllegalStateException(
          acknowledged.sum() + " records were acknowledged, but the topic has " + stored + ".");
    }
    return figures;
  }

  private Map<String, Double> count(Window window, int recordBytes) throws Exception {
    long before = 0;
    long now = System.nanoTime();
    for (; window.isRunning(now); now = System.nanoTime()) {
      if (failure.get() != null) throw failure.get();
      if (acknowledged.sum() * recordBytes > BYTES_MAX) break;
      boolean isRamping = now < window.startNanos;
      long leftMs = ((isRamping ? window.startNanos : window.endNanos) - now) / 1_000_000;
      Thread.sleep(Math.min(50, leftMs + 1));
      if (isRamping) before = completed();
    }
    long records = completed() - before;
    window.end();
    return window.throughput(records, recordBytes, now);
  }

  private long completed() {
    return consumed.stream().mapToLong(LongAdder::sum).reduce(acknowledged.sum(), Math::min);
  }

  private Thread startConsumer(Command command) throws Exception {
    var ends = Topics.endOffsets(command);
    var count = new LongAdder();
    consumed.add(count);
    var bytes = new ByteArrayDeserializer();
    var thread =
        new Thread(
            () -> {
              try (var consumer = new KafkaConsumer<>(command.clientConfig(), bytes, bytes)) {
                consumer.assign(ends.keySet());
                ends.forEach(consumer::seek);
                while (!isStopped) count.add(consumer.poll(Duration.ofMillis(50)).count());
              } catch (RuntimeException error) {
                fail(error);
              }
            });
    thread.start();
    return thread;
  }

  private void send(KafkaProducer<byte[], byte[]> producer, String topic, byte[] value) {
    try {
      while (!isStopped) producer.send(new ProducerRecord<>(topic, value), this);
    } catch (RuntimeException error) {
      fail(error);
    }
  }

  /** Closing a producer fails its buffered records, which is expected. */
  private void fail(Exception error) {
    if (!isStopped) failure.compareAndSet(null, error);
  }
}
