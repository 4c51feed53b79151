// Consumes the queue `orders` with a listener container of Spring AMQP, which connects again by itself.
import com.rabbitmq.client.ConnectionFactory;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;

public final class WithSpring {
    public static void main(String[] arguments) {
        ConnectionFactory client = WithJava.factory();
        client.setAutomaticRecoveryEnabled(false);
        CachingConnectionFactory factory = new CachingConnectionFactory(client);
        factory.setAddressResolver(new WithJava.Nodes());
        SimpleMessageListenerContainer container = new SimpleMessageListenerContainer(factory);
        container.setQueueNames("orders");
        container.setMessageListener(message -> {});
        container.afterPropertiesSet();
        container.start();
    }
}
