// The application of ../libraries.py with Spring AMQP: a listener container and a template, each with its connection.
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;

public final class AppSpring {
    // Spring shuffles its addresses, but the first connection must lead to the node that fails.
    static CachingConnectionFactory factory() {
        CachingConnectionFactory factory = new CachingConnectionFactory();
        factory.setAddresses(AppJava.NODES.split(",")[0]);
        factory.createConnection();
        factory.setAddresses(AppJava.NODES);
        return factory;
    }

    static void consume(long taskMs) {
        SimpleMessageListenerContainer container = new SimpleMessageListenerContainer(factory());
        container.setQueueNames("in");
        container.setMessageListener(message -> AppJava.work(message.getBody(), taskMs));
        container.afterPropertiesSet();
        container.start();
    }

    static void produce(int messages, long everyMs) throws InterruptedException {
        RabbitTemplate template = new RabbitTemplate(factory());
        long beginMs = System.currentTimeMillis();
        for (int sent = 0; sent < messages;) {
            Thread.sleep(Math.max(0, beginMs + sent * everyMs - System.currentTimeMillis()));
            try {
                template.convertAndSend("out", "job-" + (sent + 1));
                sent++;
            } catch (AmqpException error) {
                Thread.sleep(everyMs);
            }
        }
        Thread.sleep(Long.MAX_VALUE);
    }

    public static void main(String[] arguments) throws InterruptedException {
        consume(Long.parseLong(arguments[2]));
        produce(Integer.parseInt(arguments[0]), Long.parseLong(arguments[1]));
    }
}
