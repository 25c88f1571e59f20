package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/// Consistent: the other tables refer to it.
@Entity
class Product {
    @Id String name = "";
}
