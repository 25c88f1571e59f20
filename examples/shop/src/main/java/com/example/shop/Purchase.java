package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import org.jspecify.annotations.Nullable;

/// Available. It has the id of its item in the cart.
@Entity
class Purchase {
    @Id String id = "";
    String customer = "";
    String product = "";

    @ManyToOne
    @JoinColumn(name = "product", insertable = false, updatable = false)
    @Nullable Product parent;
}
