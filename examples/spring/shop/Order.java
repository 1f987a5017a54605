// SPDX-License-Identifier: Apache-2.0
package shop;

/** The value of a record in the topic of orders, whose key is the customer. */
public record Order(String item, long cents) {
  public Order {
    if (item == null || cents <= 0) {
      throw new IllegalArgumentException("an order needs an item and a price above 0");
    }
  }
}
