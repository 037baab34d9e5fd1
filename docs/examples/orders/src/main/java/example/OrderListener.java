package example;

import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;

@Component
class OrderListener {
    @KafkaListener(topics = "orders")
    void onOrder(String order) {
        System.out.println(order);
    }
}
