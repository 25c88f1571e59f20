package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Available: each side of a partition adds items.
@Entity
@Table(indexes = @Index(columnList = "customer"))
class CartItem {
    @Id String id = UUID.randomUUID().toString();
    String customer = "";
    String product = "";

    @ManyToOne
    @JoinColumn(name = "product", insertable = false, updatable = false)
    @Nullable Product parent;
}
