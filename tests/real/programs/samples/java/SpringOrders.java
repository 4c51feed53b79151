// A Spring service accepts orders and sends them in the background; a listener ships them. Writes the ledger.
// Bug: it repeats a send only after an exception, and takes a send that returns for a message that has arrived.
// After https://github.com/spring-projects/spring-amqp/issues/1543
import com.rabbitmq.client.ShutdownSignalException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.support.converter.SimpleMessageConverter;

public final class SpringOrders {
    static final BlockingQueue<String> unsent = new LinkedBlockingQueue<>();

    static void send(RabbitTemplate template, String order, boolean bug) {
        CorrelationData sent = new CorrelationData();
        try {
            template.convertAndSend("", "orders", order, sent);
        } catch (AmqpException | ShutdownSignalException error) {
            unsent.add(order);
            return;
        }
        if (!bug)
            sent.getFuture().orTimeout(4, TimeUnit.SECONDS).whenComplete((confirm, error) -> {
                if (error != null || !confirm.ack())
                    unsent.add(order);
            });
    }

    public static void main(String[] arguments) throws InterruptedException {
        CachingConnectionFactory factory = new CachingConnectionFactory(App.factory(false));
        factory.setAddressResolver(App.NODES);
        factory.setPublisherConfirmType(CachingConnectionFactory.ConfirmType.CORRELATED);
        SimpleMessageConverter converter = new SimpleMessageConverter();
        converter.setCreateMessageIds(true);
        RabbitTemplate template = new RabbitTemplate(factory);
        template.setMessageConverter(converter);
        template.setUsePublisherConnection(true);

        SimpleMessageListenerContainer shipping = new SimpleMessageListenerContainer(factory);
        shipping.setQueueNames("orders");
        shipping.setMessageListener(message -> App.ledger("done", new String(message.getBody())));
        shipping.setRecoveryInterval(300);
        shipping.setMissingQueuesFatal(false);
        shipping.afterPropertiesSet();
        shipping.start();

        for (int accepted = 0;; Thread.sleep(30)) {
            if (accepted < 170) {
                String order = "order-" + accepted++;
                App.ledger("want", order);
                unsent.add(order);
            }
            String next = unsent.poll();
            if (next != null)
                send(template, next, arguments[0].equals("bug"));
        }
    }
}
