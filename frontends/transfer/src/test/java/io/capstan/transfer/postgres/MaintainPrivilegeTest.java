package io.capstan.transfer.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MaintainPrivilegeTest {
    private static String moved(String kind, String sql) {
        return MaintainPrivilege.removeFrom(new Step(Step.Stage.BEFORE_COPY, kind, "t", sql))
                .sql()
                .strip();
    }

    @Test
    void theOtherPrivilegesStay() {
        assertThat(
                        moved(
                                "acl",
                                "GRANT MAINTAIN ON TABLE t TO \"a;b\";\nGRANT SELECT,MAINTAIN,UPDATE ON TABLE t TO b;"))
                .isEqualTo("GRANT SELECT,UPDATE ON TABLE t TO b;");
        assertThat(
                        moved(
                                "default acl",
                                "ALTER DEFAULT PRIVILEGES FOR ROLE a GRANT INSERT,MAINTAIN ON TABLES TO b;"))
                .isEqualTo("ALTER DEFAULT PRIVILEGES FOR ROLE a GRANT INSERT ON TABLES TO b;");
    }

    @Test
    void namesAndOtherObjectsAreLeftAlone() {
        String named =
                "GRANT SELECT(\"GRANT MAINTAIN ON TABLE\") ON TABLE \"; GRANT MAINTAIN ON TABLE $1\" TO b;";
        assertThat(moved("acl", named)).isEqualTo(named);
        assertThat(moved("function", "GRANT MAINTAIN ON TABLE t TO b;")).contains("MAINTAIN");
    }
}
