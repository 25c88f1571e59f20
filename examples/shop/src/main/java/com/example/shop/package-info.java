/// A shop whose purchases stay consistent in a partition, and whose carts stay available.
@NullMarked
package com.example.shop;

import org.jspecify.annotations.NullMarked;
