package io.capstan.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.access.Role;
import io.capstan.core.access.Roles;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SavedUsersTest {
    @Test
    void theMembershipsThatExistingUsersLackAreNamed() {
        var saved =
                new SavedUsers(
                        new Roles(List.of(user("Gil", "guests", "staff"), user("gone", "guests"))));
        var present = new Roles(List.of(user("Gil", "staff"), user("later")));
        assertThat(saved.missingMemberships(present)).containsExactly("GRANT guests TO \"Gil\"");
    }

    private static Role user(String name, String... groups) {
        return new Role(name, true, Optional.empty(), List.of(groups), List.of());
    }
}
