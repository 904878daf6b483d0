import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** One consumer without a group that reads a topic from start to end, over and over. */
final class ConsumeLoad {
  static Map<String, Double> run(Command command) throws Exception {
    var ends = Topics.endOffsets(command);
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(command.clientConfig(), bytes, bytes)) {
      consumer.assign(ends.keySet());
      var window = new Window(command);
      long count = 0;
      int unfinished = 0;
      while (window.isRunning(System.nanoTime())) {
        if (unfinished == 0) {
          for (var partition : ends.keySet()) consumer.seek(partition, 0);
          consumer.resume(ends.keySet());
          unfinished = ends.size();
        }
        var records = consumer.poll(Duration.ofMillis(50));
        if (window.contains(System.nanoTime())) count += records.count();
        for (var partition : records.partitions()) {
          var polled = records.records(partition);
          if (polled.get(polled.size() - 1).offset() + 1 < ends.get(partition)) continue;
          consumer.pause(List.of(partition));
          unfinished--;
        }
      }
      window.end();
      return window.throughput(count, command.number("recordBytes"), window.endNanos);
    }
  }
}
