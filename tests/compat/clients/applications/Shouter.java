// SPDX-License-Identifier: Apache-2.0
// A Spring Boot application that repeats in capitals what it hears. It stumbles once, after it has
// sent, so that Spring has a transaction to roll back.
package shouter;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootApplication
public class Shouter {
  private final KafkaTemplate<String, String> template;
  private boolean hasStumbled;

  Shouter(KafkaTemplate<String, String> template) {
    this.template = template;
  }

  @KafkaListener(topics = "${topic}", groupId = "${topic}")
  void hear(ConsumerRecord<String, String> record) {
    template.send(record.topic() + "-loud", record.value().toUpperCase()).join();
    if (record.offset() == 5 && !hasStumbled) {
      hasStumbled = true;
      throw new IllegalStateException("stumbled on purpose");
    }
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Shouter.class, arguments);
  }
}
