// Lets Spring Boot read a file of properties, and prints the settings that its clients get. An unknown property fails.
import java.io.FileReader;
import java.io.IOException;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.springframework.boot.autoconfigure.amqp.RabbitProperties;
import org.springframework.boot.autoconfigure.kafka.KafkaProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

public final class Bound
{
    static <T> T bound(Properties file, String prefix, Class<T> type)
    {
        return new Binder(new MapConfigurationPropertySource(file))
            .bindOrCreate(prefix, Bindable.of(type), new NoUnboundElementsBindHandler(BindHandler.DEFAULT));
    }

    public static void main(String[] arguments) throws IOException
    {
        Properties file = new Properties();
        file.load(new FileReader(arguments[0]));
        KafkaProperties kafka = bound(file, "spring.kafka", KafkaProperties.class);
        for (var config : List.of(new ProducerConfig(kafka.buildProducerProperties()),
                                  new ConsumerConfig(kafka.buildConsumerProperties())))
            config.values().forEach(
                (key, value) -> System.out.println(config.getClass().getSimpleName() + " " + key + " " + value));
        RabbitProperties rabbit = bound(file, "spring.rabbitmq", RabbitProperties.class);
        System.out.println("confirms " + rabbit.getPublisherConfirmType());
        System.out.println("heartbeat " + rabbit.getRequestedHeartbeat());
        System.out.println("acknowledges " + rabbit.getListener().getSimple().getAcknowledgeMode());
        System.out.println("prefetch " + rabbit.getListener().getSimple().getPrefetch());
    }
}
