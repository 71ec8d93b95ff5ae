import io.github.jopenlibs.vault.Vault;
import io.github.jopenlibs.vault.VaultConfig;
import io.github.jopenlibs.vault.VaultException;
import io.github.jopenlibs.vault.api.Auth.TokenRequest;
import io.github.jopenlibs.vault.response.LogicalResponse;
import java.util.List;
import java.util.Map;

/**
 * vault-java-driver of jopenlibs: runs CLIENT_TASK. CLIENT_SETTING "with-retries" sets five retries, a second apart, and
 * "after-login" does so for all but the login.
 */
public final class Main {
    public static void main(String[] arguments) throws VaultException {
        Vault vault = client(client(null).auth().loginByUserPass("alice", "wonderland").getAuthClientToken());
        if ("after-login".equals(System.getenv("CLIENT_SETTING"))) vault.withRetries(5, 1000);
        expect(color(vault, "given"), "blue");
        accepted(vault.logical().write("secret/app", Map.of("color", "green")));
        expect(color(vault, "app"), "green");
        if (!System.getenv("CLIENT_TASK").equals("everyday")) return;
        expect(vault.logical().list("secret").getListData(), List.of("app", "given"));
        Vault own = client(vault.auth().createToken(new TokenRequest().polices(List.of("app"))).getAuthClientToken());
        own.auth().lookupSelf();
        own.auth().renewSelf();
        own.auth().revokeSelf();
    }

    private static Vault client(String token) throws VaultException {
        Vault made = Vault.create(new VaultConfig().token(token).build(), 2);
        return "with-retries".equals(System.getenv("CLIENT_SETTING")) ? made.withRetries(5, 1000) : made;
    }

    private static String color(Vault vault, String name) throws VaultException {
        return accepted(vault.logical().read("secret/" + name)).getData().get("color");
    }

    /** The client returns some errors as values. */
    private static LogicalResponse accepted(LogicalResponse response) throws VaultException {
        int status = response.getRestResponse().getStatus();
        if (status >= 400) throw new VaultException("status " + status, status);
        return response;
    }

    private static <T> void expect(T found, T wanted) throws VaultException {
        if (!wanted.equals(found)) throw new VaultException(found + ", not " + wanted);
    }
}
