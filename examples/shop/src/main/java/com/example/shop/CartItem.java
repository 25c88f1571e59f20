package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.Table;
import java.util.UUID;

/// Available: each side of a partition adds items.
@Entity
@Table(indexes = @Index(columnList = "customer"))
class CartItem {
    @Id String id = UUID.randomUUID().toString();
    String customer = "";
    String product = "";
}
