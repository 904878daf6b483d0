import java.util.Properties;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka's producer with its defaults commits one transaction after the other. The records of each go to the partitions in turn.
 * Its latency counts from its beginning to the answer to its commit. ProducerPerformance cannot set the size of a transaction.
 *
 * <p>Arguments: servers, topic, records of a transaction, seconds of warm-up, seconds to measure. In the end it prints the
 * records per second, and the percentiles in microseconds.
 */
public final class Transactions {
  private static final int RECORD_BYTES = 1024;
  private static final long LATENCY_MICROS_MAX = 600_000_000L;

  private final KafkaProducer<byte[], byte[]> producer;
  private final String topic;
  private final int partitions;
  private final int records;
  private final byte[] value = new byte[RECORD_BYTES];
  private long sent;

  private Transactions(KafkaProducer<byte[], byte[]> producer, String topic, int records) {
    this.producer = producer;
    this.topic = topic;
    this.partitions = producer.partitionsFor(topic).size();
    this.records = records;
  }

  public static void main(String[] args) {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", args[0]);
    properties.put("transactional.id", args[1]);
    ByteArraySerializer bytes = new ByteArraySerializer();
    try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(properties, bytes, bytes)) {
      producer.initTransactions();
      Transactions load = new Transactions(producer, args[1], Integer.parseInt(args[2]));
      load.commitFor(Double.parseDouble(args[3]));
      long start = System.nanoTime();
      Histogram latency = load.commitFor(Double.parseDouble(args[4]));
      long count = latency.getTotalCount();
      System.out.println("rate " + count * load.records * 1e9 / (System.nanoTime() - start));
      System.out.printf(
          "percentiles %d %d of %d%n",
          latency.getValueAtPercentile(50), latency.getValueAtPercentile(99), count);
    }
  }

  private Histogram commitFor(double seconds) {
    Histogram latency = new Histogram(LATENCY_MICROS_MAX, 3);
    long end = System.nanoTime() + Math.round(1e9 * seconds);
    for (long began = System.nanoTime(); began < end; began = System.nanoTime()) {
      producer.beginTransaction();
      for (int i = 0; i < records; i += 1) {
        producer.send(new ProducerRecord<>(topic, (int) (sent++ % partitions), null, value));
      }
      producer.commitTransaction();
      latency.recordValue((System.nanoTime() - began) / 1000);
    }
    return latency;
  }
}
