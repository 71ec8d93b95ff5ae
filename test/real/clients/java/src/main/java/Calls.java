import io.github.jopenlibs.vault.Vault;
import io.github.jopenlibs.vault.VaultConfig;
import io.github.jopenlibs.vault.VaultException;
import io.github.jopenlibs.vault.api.Auth.TokenRequest;
import java.util.List;
import java.util.Map;

/** Makes one call of each kind to each address in the arguments, with one retry. */
public final class Calls {
    private interface Call {
        void make(Vault vault) throws VaultException;
    }

    private static final List<Call> CALLS = List.of(
        vault -> vault.auth().loginByUserPass("alice", "wonderland"),
        vault -> vault.auth().loginByAppRole("app", "secret"),
        vault -> vault.auth().loginByJwt("jwt", "app", "a.b.c"),
        vault -> vault.auth().createToken(new TokenRequest()),
        vault -> vault.auth().lookupSelf(),
        vault -> vault.auth().renewSelf(),
        vault -> vault.auth().revokeSelf(),
        vault -> vault.sys().wrapping().unwrap(),
        vault -> vault.sys().leases().renew("lease", 60),
        vault -> vault.sys().leases().revoke("lease"),
        vault -> vault.logical().read("secret/app"),
        vault -> vault.logical().list("secret/folder"),
        vault -> vault.logical().write("secret/app", Map.of("color", "green")),
        vault -> vault.logical().delete("secret/app"),
        vault -> vault.logical().delete("secret/app", new int[] {1}),
        vault -> vault.logical().unDelete("secret/app", new int[] {1}),
        vault -> vault.logical().destroy("secret/app", new int[] {1}));

    public static void main(String[] addresses) throws VaultException {
        for (String address : addresses) {
            Vault vault = Vault.create(new VaultConfig().address(address).token("token").build(), 2).withRetries(1, 1);
            for (Call call : CALLS) {
                try {
                    call.make(vault);
                } catch (VaultException expected) {
                    // The server counts the attempts.
                }
            }
        }
    }
}
