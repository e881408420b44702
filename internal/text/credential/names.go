package credential

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// commonWords name a credential in a request, but not in an environment, which has PWD.
var commonWords = strings.Fields("pass pwd pw auth sig signature session sessionid jwt credential credentials")

// inBody adds the names that are too common elsewhere.
func inBody(name string) bool {
	list := futago.NameWords(name)
	return futago.IsCredentialName(name) || len(list) > 0 && (slices.Contains(commonWords, list[len(list)-1]) || strings.HasSuffix(strings.Join(list, "_"), "session_id"))
}

// inRequest adds those of headers and query parameters.
func inRequest(name string) bool {
	lower := strings.ToLower(name)
	return inBody(name) || lower == "key" || strings.HasSuffix(lower, "-key") && lower != "idempotency-key"
}
