import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A consumer of the group "mailer" with automatic commits. A record with failures never succeeds.
 * The consumer seeks back to it, and with ON_FAILURE=pause also pauses its partition.
 */
public final class MailConsumer {
    private static final long NANOS_PER_RECORD = (long) (1e9 / Double.parseDouble(System.getenv("RATE")));
    private static volatile boolean isStopping;
    private static long freeAt = System.nanoTime();

    public static void main(String[] arguments) throws InterruptedException {
        var properties = Common.properties();
        properties.put("group.id", "mailer");
        properties.put("auto.offset.reset", "earliest");
        var closed = new CompletableFuture<Void>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            isStopping = true;
            closed.join();
        }));

        try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("mail"));
            while (!isStopping) {
                var records = consumer.poll(Duration.ofSeconds(1));
                for (var partition : records.partitions()) {
                    process(consumer, partition, records.records(partition));
                }
            }
        } finally {
            closed.complete(null);
        }
    }

    private static void process(
            KafkaConsumer<String, String> consumer, TopicPartition partition, List<ConsumerRecord<String, String>> records)
            throws InterruptedException {
        for (var record : records) {
            work();
            if (record.value().endsWith(" 0")) {
                Common.log("succeeded", record.value());
                continue;
            }

            Common.log("failed", record.value());
            consumer.seek(partition, record.offset());
            if ("pause".equals(System.getenv("ON_FAILURE"))) {
                consumer.pause(List.of(partition));
            }
            Thread.sleep(1000);
            return;
        }
    }

    /** Later records make up for a late wake-up, so the rate holds on a busy machine. */
    private static void work() throws InterruptedException {
        while (new File("hung").exists()) {
            Thread.sleep(1000);
        }

        var now = System.nanoTime();
        if (now - freeAt > TimeUnit.MILLISECONDS.toNanos(500)) {
            freeAt = now;
        }
        freeAt += NANOS_PER_RECORD;
        TimeUnit.NANOSECONDS.sleep(freeAt - now);
    }
}
