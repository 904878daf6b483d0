import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A name followed by `key=value` options. Keys that contain a dot are Kafka client configs. */
final class Command {
  final String name;
  private final Map<String, String> options = new HashMap<>();

  Command(String line) {
    String[] words = line.split(" ");
    name = words[0];
    for (int i = 1; i < words.length; i++) {
      String[] pair = words[i].split("=", 2);
      options.put(pair[0], pair[1]);
    }
  }

  boolean has(String key) {
    return options.containsKey(key);
  }

  String text(String key) {
    String value = options.get(key);
    if (value == null) throw new IllegalArgumentException(name + " requires the option " + key);
    return value;
  }

  int number(String key) {
    return Integer.parseInt(text(key));
  }

  Properties clientConfig() {
    var config = new Properties();
    config.put("bootstrap.servers", text("servers"));
    options.forEach(
        (key, value) -> {
          if (key.contains(".")) config.put(key, value);
        });
    return config;
  }

  KafkaProducer<byte[], byte[]> newProducer() {
    Properties config = clientConfig();
    config.put("acks", "all");
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  byte[] newValue() {
    byte[] value = new byte[number("recordBytes")];
    new Random(1).nextBytes(value);
    return value;
  }
}
