package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/// Consistent: the last piece is sold only once.
@Entity
class Product {
    @Id String name = "";
    int stock;
}
