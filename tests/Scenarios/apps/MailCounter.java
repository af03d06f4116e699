import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** A Kafka Streams application that counts records by a new key. A record has succeeded once it is repartitioned. */
public final class MailCounter {
    public static void main(String[] arguments) {
        var properties = Common.properties();
        properties.put("application.id", "mailer");
        properties.put("state.dir", "state-" + ProcessHandle.current().pid());
        properties.put("default.key.serde", Serdes.StringSerde.class);
        properties.put("default.value.serde", Serdes.StringSerde.class);

        var builder = new StreamsBuilder();
        builder.<String, String>stream("mail")
            .selectKey((key, value) -> "customer-" + Math.floorMod(value.hashCode(), 100))
            .repartition()
            .peek((key, value) -> Common.log("succeeded", value))
            .groupByKey()
            .count();

        var streams = new KafkaStreams(builder.build(), properties);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
