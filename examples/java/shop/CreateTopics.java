// SPDX-License-Identifier: Apache-2.0
package shop;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicExistsException;

/** Creates the shop's topics, unless they exist. */
public class CreateTopics {
  public static void main(String[] args) throws Exception {
    try (var admin = Admin.create(Shop.connection())) {
      create(admin, Shop.ORDERS, Map.of());
      create(admin, Shop.REVENUE, Map.of("cleanup.policy", "compact"));
    }
  }

  private static void create(Admin admin, String name, Map<String, String> settings)
      throws ExecutionException, InterruptedException {
    // The cluster chooses the replication factor, so this works with any number of brokers.
    var topic = new NewTopic(name, Optional.of(3), Optional.empty()).configs(settings);
    try {
      admin.createTopics(List.of(topic)).all().get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
    System.out.println(name + " is ready");
  }
}
