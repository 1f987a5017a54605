// SPDX-License-Identifier: Apache-2.0
package shop;

import java.util.Properties;

/** What the shop's programs agree on. */
final class Shop {
  static final String ORDERS = "orders";
  static final String REVENUE = "revenue";

  static Properties connection() {
    var settings = new Properties();
    settings.put(
        "bootstrap.servers",
        System.getenv().getOrDefault("KAFKA_BOOTSTRAP_SERVERS", "localhost:9092"));
    return settings;
  }

  private Shop() {}
}
