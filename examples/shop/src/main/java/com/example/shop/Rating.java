package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import org.jspecify.annotations.Nullable;

/// Available, with a counter: the likes of both sides add up.
@Entity
class Rating {
    @Id String product = "";
    long likes;

    @ManyToOne
    @JoinColumn(name = "product", insertable = false, updatable = false)
    @Nullable Product parent;
}
