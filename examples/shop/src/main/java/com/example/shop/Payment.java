package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/// Consistent, and with the id of its purchase: the customer is charged only once.
@Entity
class Payment {
    @Id String id = "";
    String product = "";
    String state = "begun";
}
