package credential

import (
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/text/lazy"
)

var (
	// wordBreak is where names such as user[password], X-Api-Key and clientSecret divide.
	wordBreak = lazy.MustCompile(`[^a-z0-9]+`)
	camelCase = lazy.MustCompile(`([a-z0-9])([A-Z])`)

	// credentialName matches the end of a name's first words, joined without separators.
	credentialName = lazy.MustCompile(`(password|passwd|passphrase|secret|token|authorization|cookie|` +
		`(api|access|secret|private|auth|app|application|routing|subscription|license|integration|service|encryption|signing|master|account|storage)key)\d?$`)
	// shortEnd matches names such as DB_PWD, SSHPASS and REDISCLI_AUTH, with _ between their words.
	shortEnd = lazy.MustCompile(`(_(pass|pwd|pw|auth|credentials?)|(ssh|pg|db|sql|ftp|smtp|mail|ldap|admin|root|user|key|store)(pass|pwd))\d?$`)

	// commonWords name a credential in a request, but not in an environment, which has PWD.
	commonWords = strings.Fields("pass pwd pw auth sig signature session sessionid jwt credential credentials")
	// properties end the name of something about a credential, such as PASSWORD_FILE or token_type.
	properties = strings.Fields("file path dir url uri endpoint name id type ttl length size count expiry expires lifetime timeout " +
		"hash age policy enabled required mode method format header field prompt command cmd version days domain arn region server host")
)

func words(name string) []string {
	if plain, err := url.QueryUnescape(name); err == nil {
		name = plain
	}
	lower := strings.ToLower(camelCase().ReplaceAllString(name, "${1}_$2"))
	return strings.Fields(wordBreak().ReplaceAllString(lower, " "))
}

// Named reports whether a name, such as X-Api-Key or DB_PASSWORD_PROD, is that of a credential.
func Named(name string) bool {
	list := words(name)
	// A secret ID is a credential of its own, unlike a key ID.
	if n := len(list); n == 0 || slices.Contains(properties, list[n-1]) && !strings.HasSuffix(strings.Join(list, "_"), "secret_id") {
		return false
	}
	for i := range list {
		if credentialName.MatchString(strings.Join(list[max(0, i-1):i+1], "")) {
			return true
		}
	}
	return shortEnd.MatchString(strings.Join(list, "_"))
}

// inBody adds the names that are too common elsewhere.
func inBody(name string) bool {
	list := words(name)
	return Named(name) || len(list) > 0 && (slices.Contains(commonWords, list[len(list)-1]) || strings.HasSuffix(strings.Join(list, "_"), "session_id"))
}

func inRequest(name string) bool {
	lower := strings.ToLower(name)
	return inBody(name) || lower == "key" || strings.HasSuffix(lower, "-key") && lower != "idempotency-key"
}

// secretCookie tells a cookie such as PHPSESSID, or a long token of any name, from a setting such as theme=dark or SID=ORCL.
func secretCookie(name, value string) bool {
	lower := strings.ToLower(name)
	session := strings.Contains(lower, "sess") || strings.HasSuffix(lower, "sid")
	return inRequest(name) || session && len(value) >= 8 || len(value) >= 20 && !strings.Contains(value, " ")
}
