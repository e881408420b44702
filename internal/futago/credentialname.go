package futago

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// MinSecretValue is the shortest value, in bytes, that a name makes a secret.
const MinSecretValue = 4

var (
	// wordBreak is where names such as user[password], X-Api-Key and clientSecret divide.
	wordBreak = lazyPattern(`[^a-z0-9]+`)
	camelCase = lazyPattern(`([a-z0-9])([A-Z])`)

	// credentialName matches the end of a name's first words, joined without separators.
	credentialName = lazyPattern(`(password|passwd|passphrase|secret|token|authorization|cookie|` +
		`(api|access|secret|private|auth|app|application|routing|subscription|license|integration|service|encryption|signing|master|account|storage)key)\d?$`)
	// shortEnd matches names such as DB_PWD, SSHPASS and REDISCLI_AUTH, with _ between their words.
	shortEnd = lazyPattern(`(_(pass|pwd|pw|auth|credentials?)|(ssh|pg|db|sql|ftp|smtp|mail|ldap|admin|root|user|key|store)(pass|pwd))\d?$`)
	// community matches the names of an SNMP community, and not those of BGP or of a product's edition.
	community = lazyPattern(`snmp\w*community|^((ro|rw|read|write|trap)_?)?community(_string)?$`)

	switchWord   = lazyPattern(`(?i)^(true|false|none|null|auto|always|never|enabled|disabled|required|optional)$`)
	loginInValue = lazyPattern(`(?i)://[\w.%+-]*:[^@/\s{$]{4,}@|(^|[;\s?&])(password|pwd)=[^;\s{$]{4}`)

	// credentialStems spare most names the patterns. A name with % is escaped.
	credentialStems = strings.Fields("pass secret token auth cookie key pw credential community %")

	// credentialProperties end the name of something about a credential, such as PASSWORD_FILE or token_type.
	credentialProperties = strings.Fields("file path dir url uri endpoint name id type ttl length size count expiry expires lifetime timeout " +
		"hash age policy enabled required mode method format header field prompt command cmd version days domain arn region server host")
)

// NameWords returns the words of a name in lower case.
func NameWords(name string) []string {
	if plain, err := url.QueryUnescape(name); err == nil {
		name = plain
	}
	lower := strings.ToLower(camelCase().ReplaceAllString(name, "${1}_$2"))
	return strings.Fields(wordBreak().ReplaceAllString(lower, " "))
}

// IsCredentialName reports whether a name, such as X-Api-Key or DB_PASSWORD_PROD, is that of a credential.
func IsCredentialName(name string) bool {
	lower := strings.ToLower(name)
	if !slices.ContainsFunc(credentialStems, func(stem string) bool { return strings.Contains(lower, stem) }) {
		return false
	}
	list := NameWords(name)
	// A secret ID is a credential of its own, unlike a key ID.
	if n := len(list); n == 0 || slices.Contains(credentialProperties, list[n-1]) && !strings.HasSuffix(strings.Join(list, "_"), "secret_id") {
		return false
	}
	for i := range list {
		if credentialName().MatchString(strings.Join(list[max(0, i-1):i+1], "")) {
			return true
		}
	}
	joined := strings.Join(list, "_")
	return shortEnd().MatchString(joined) || community().MatchString(joined)
}

func lazyPattern(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

// IsSetting reports whether a value is too short or too common to be a secret because of its name.
func IsSetting(value string) bool {
	return len(value) < MinSecretValue || switchWord().MatchString(value)
}

// HoldsLogin reports whether a value is a URL or a connection string with a password.
func HoldsLogin(value string) bool {
	return strings.ContainsAny(value, "@=") && loginInValue().MatchString(value)
}
