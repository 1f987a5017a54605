// SPDX-License-Identifier: Apache-2.0
package shop;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Optional;

/** The value of a record in the topic of orders, whose key is the customer. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Order(String item, long cents) {
  private static final ObjectMapper JSON = new ObjectMapper();

  public Order {
    if (item == null || cents <= 0) {
      throw new IllegalArgumentException("an order needs an item and a price above 0");
    }
  }

  /** Returns nothing if the value is not an order. */
  static Optional<Order> parse(String json) {
    try {
      return Optional.ofNullable(json == null ? null : JSON.readValue(json, Order.class));
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }

  String toJson() {
    return JSON.valueToTree(this).toString();
  }
}
