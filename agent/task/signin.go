package task

import (
	"net/http"
	"strings"

	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/text/lazy"
)

// maxPageStart is how much of a response is searched for a sign-in form.
const maxPageStart = 256 << 10

var (
	// signInPath also finds the pages of identity providers, whose forms are built by scripts.
	signInPath    = lazy.MustCompile(`(?i)[/_-](log[_-]?[io]n|sign[_-]?[io]n|sso|saml2?|auth|authorize|authenticate)(\.\w+)?([/;]|$)`)
	passwordField = lazy.MustCompile(`(?i)<input\s[^>]*\btype\s*=\s*["']?password\b`)
)

// isSignInPage reports whether a request was redirected to a page that asks to sign in. start is the beginning of the response.
func isSignInPage(asked *http.Request, res *http.Response, start []byte) bool {
	isRedirected := res.Request.Response != nil
	if !isRedirected || res.StatusCode >= http.StatusMultipleChoices || !peer.IsPage(start) {
		return false
	}
	from, to := asked.URL.Path, res.Request.URL.Path
	// A redirect that only completes the path, as from / to /en/, leads to the page that was asked for, whatever forms it has.
	isOtherPage := !strings.HasPrefix(to, from)
	return signInPath.MatchString(to) && !signInPath.MatchString(from) || isOtherPage && passwordField().Match(start)
}
