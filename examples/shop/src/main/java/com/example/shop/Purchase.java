package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import org.jspecify.annotations.Nullable;

/// Consistent. It has the id of its item in the cart, so that buying the item again changes
/// nothing.
@Entity
class Purchase {
    @Id String id = "";
    String customer = "";
    @ManyToOne @Nullable Product product;
    String state = "placed";
}
