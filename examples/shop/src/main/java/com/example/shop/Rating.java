package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/// Available, with a counter: the likes of both sides add up.
@Entity
class Rating {
    @Id String product = "";
    long likes;
}
