// Install fourtwelve in this folder first: npm pack /path/to/clone && npm install ./fourtwelve-*.tgz
// Run it with: npx fourtwelve exec --lag 1s --require-412 -- mvn test

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;

class VaultTest {
    static final String URL = System.getenv("VAULT_ADDR") + "/v1/";
    static final String CONTROL = System.getenv("FOURTWELVE_CONTROL") + "/";
    static final String ROOT = System.getenv("VAULT_TOKEN");
    static final HttpClient HTTP = HttpClient.newHttpClient();

    /** Replace this with your own client. It retries until the status is 200, for five seconds. */
    static String request(String method, String url, String token, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url)).header("X-Vault-Token", token)
            .method(method, BodyPublishers.ofString(body)).build();
        for (int attempt = 1; attempt <= 50; attempt++) {
            try {
                var response = HTTP.send(request, BodyHandlers.ofString());
                if (response.statusCode() == 200) return response.body();
            } catch (IOException noResponse) {
                // The node was killed.
            }
            Thread.sleep(100);
        }
        throw new IOException(method + " " + url + " failed for five seconds");
    }

    @Test
    void myClientSurvivesA412() throws Exception {
        var created = request("POST", URL + "auth/token/create", ROOT, "{\"policies\": [\"default\"]}");
        var token = created.replaceFirst("(?s).*\"client_token\":\\s*\"([^\"]+)\".*", "$1");
        // The load balancer sends this to a standby, which does not have the token yet.
        assertTrue(request("GET", URL + "auth/token/lookup-self", token, "").contains("\"default\""));
    }

    @Test
    void myClientSurvivesAFailover() throws Exception {
        request("POST", CONTROL + "kill", "", "{\"node\": \"n0\"}");
        var written = request("POST", URL + "secret/data/app", ROOT, "{\"data\": {\"color\": \"blue\"}}");
        assertTrue(written.contains("\"version\":"));
        request("POST", CONTROL + "restart", "", "{\"node\": \"n0\"}");
    }
}
