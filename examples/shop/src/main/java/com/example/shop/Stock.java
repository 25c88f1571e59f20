package com.example.shop;

import jakarta.persistence.CheckConstraint;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import org.jspecify.annotations.Nullable;

/// Available, with a bounded counter: each side sells its share, and no piece is sold twice.
@Entity
class Stock {
    @Id String product = "";

    @Column(check = @CheckConstraint(constraint = "pieces >= 0"))
    int pieces;

    @ManyToOne
    @JoinColumn(name = "product", insertable = false, updatable = false)
    @Nullable Product parent;
}
