// A Spring service with two listeners: one works on orders, and one follows the settings that a timer broadcasts.
// Bug: the broker names the queue of the settings. It cannot be declared again after a reconnect, and only that listener stops.
// After https://github.com/spring-projects/spring-amqp/issues/2312
import com.rabbitmq.client.ShutdownSignalException;
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.core.AnonymousQueue;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.FanoutExchange;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.context.support.GenericApplicationContext;

public final class SpringSettings {
    static SimpleMessageListenerContainer listener(CachingConnectionFactory factory, String queue,
                                                   MessageListener code) {
        SimpleMessageListenerContainer container = new SimpleMessageListenerContainer(factory);
        container.setQueueNames(queue);
        container.setMessageListener(code);
        container.setRecoveryInterval(300);
        container.setFailedDeclarationRetryInterval(500);
        container.setMissingQueuesFatal(false);
        return container;
    }

    public static void main(String[] arguments) throws InterruptedException {
        App.log("live", "settings");
        CachingConnectionFactory factory = new CachingConnectionFactory(App.factory(false));
        factory.setAddressResolver(App.NODES);
        factory.setPublisherConfirmType(CachingConnectionFactory.ConfirmType.SIMPLE);
        RabbitAdmin admin = new RabbitAdmin(factory);
        FanoutExchange settings = new FanoutExchange("amq.fanout");
        GenericApplicationContext context = new GenericApplicationContext();
        context.registerBean(RabbitAdmin.class, () -> admin);

        Queue queue = arguments[0].equals("bug") ? admin.declareQueue() : new AnonymousQueue();
        if (queue instanceof AnonymousQueue) {
            context.registerBean("queue", Queue.class, () -> queue);
            context.getBeanFactory().registerSingleton("binding", BindingBuilder.bind(queue).to(settings));
        } else {
            admin.declareBinding(BindingBuilder.bind(queue).to(settings));
        }
        MessageListener work = message -> App.log("done", message.getMessageProperties().getMessageId());
        MessageListener follow = message -> App.log("live", "settings");
        context.registerBean("orders", SimpleMessageListenerContainer.class, () -> listener(factory, "orders", work));
        context.registerBean("settings", SimpleMessageListenerContainer.class,
                             () -> listener(factory, queue.getName(), follow));
        context.refresh();

        RabbitTemplate template = new RabbitTemplate(factory);
        for (int version = 1;; Thread.sleep(200)) {
            String text = "settings " + version;
            try {
                if (template.invoke(scope -> {
                        scope.convertAndSend(settings.getName(), "", text);
                        return scope.waitForConfirms(2000);
                    }))
                    version++;
            } catch (AmqpException | ShutdownSignalException error) {
                System.err.println(error);
            }
        }
    }
}
