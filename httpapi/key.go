package httpapi

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"encoding/json"
	"hash"
	"net/http"
	"net/url"
	"strings"
	"unicode"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/httpapi/internal/compact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/raftfsm/command"
)

const (
	keyHeader    = "Idempotency-Key"
	maxKeyLength = 255
)

func keyParameter() *huma.Param {
	return &huma.Param{
		Name: keyHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString, Examples: []any{"nightly-4711"}},
		Description: "Any text of up to 255 bytes that names this change. Repeating the request with the same key takes effect at most once. " +
			"Once it has, the key is refused for any other request of this caller. The key is remembered for a day.",
	}
}

// requestKey is what a request's idempotency key says.
type requestKey struct {
	claim command.Claim
	// secret seals the recorded reply. It derives from the key, which is not stored.
	secret []byte
	// dryRun says that the request neither takes the key nor minds who has it.
	dryRun bool
	// repeated says that the request has taken effect before.
	repeated bool
}

// derive returns a secret for one purpose, which is the same for each repetition of the request.
func (k *requestKey) derive(purpose string) string {
	const length = 26 // 130 bits
	mac := hmac.New(sha256.New, k.secret)
	writeFramed(mac, purpose)
	writeFramed(mac, string(k.claim.Request[:]))
	return base32.StdEncoding.EncodeToString(mac.Sum(nil))[:length]
}

type requestKeyKey struct{}

// keyOf returns nil for a request without a key.
func keyOf(ctx context.Context) *requestKey {
	k, _ := ctx.Value(requestKeyKey{}).(*requestKey)
	return k
}

// takeKey is the middleware that reads a request's idempotency key.
func (a *API) takeKey(ctx huma.Context, next func(huma.Context)) {
	r, _ := humachi.Unwrap(ctx)
	key := r.Header.Get(keyHeader)
	if key == "" {
		next(ctx)
		return
	}
	isValid := len(key) <= maxKeyLength && !strings.ContainsFunc(key, unicode.IsControl) && len(r.Header.Values(keyHeader)) == 1
	if !isValid {
		a.refuse(ctx, futago.Errorf(futago.CodeInvalid, "header.%s: %.64q is not a valid key", keyHeader, key).
			WithAction("send one line of up to %d bytes", maxKeyLength))
		return
	}
	var body []byte
	rewriteBody(ctx, func(sent []byte) []byte {
		body = sent
		return sent
	})
	next(huma.WithValue(ctx, requestKeyKey{}, a.readKey(r, callerOf(ctx.Context()).name, canonicalKey(key), body)))
}

// canonicalKey gives all spellings of one UUID the same key.
func canonicalKey(key string) string {
	raw, err := hex.DecodeString(strings.ReplaceAll(key, "-", ""))
	if err == nil && len(raw) == len(command.ID{}) {
		return string(raw)
	}
	return "\x00the text of a key\x00" + key // longer than any UUID
}

// readKey derives the digests of a request. That of the proposal is the one of 0.8.0, which makes
// a repetition harmless across the upgrade, and until the cluster records claims.
func (a *API) readKey(r *http.Request, caller, key string, body []byte) *requestKey {
	mac := func(parts ...string) hash.Hash {
		h := hmac.New(sha256.New, a.o.SessionKey[:])
		for _, part := range parts {
			writeFramed(h, part)
		}
		return h
	}
	query := r.URL.Query()
	k := &requestKey{secret: mac("reply", key, caller).Sum(nil), dryRun: asksDryRun(query)}
	query.Del("dry_run")
	proposal := mac("idempotency key", key, caller, r.Method, r.URL.Path)
	request := mac("request", r.Method, r.URL.Path, query.Encode())

	var value any // any JSON value; encoding it sorts the members of its objects
	mediaType := r.Header.Get("Content-Type")
	if mediaType == "" || strings.Contains(mediaType, "json") {
		_, _ = (&compact.Writer{To: proposal}).Write(body) // hashes never fail
		_ = json.Unmarshal(body, &value)                   // the route refuses what is not JSON
	} else {
		_, _ = proposal.Write(body)
		_, _ = request.Write(body)
	}
	members, isObject := value.(map[string]any)
	k.dryRun = k.dryRun || members["dry_run"] == true
	delete(members, "dry_run")
	saysNothing := value == nil || isObject && len(members) == 0
	if !saysNothing {
		_ = json.NewEncoder(request).Encode(value) // it was decoded
	}
	k.claim = command.Claim{Key: command.ID(mac("claim", key, caller).Sum(nil)), Request: command.ID(request.Sum(nil)), Proposal: command.ID(proposal.Sum(nil))}
	return k
}

func asksDryRun(query url.Values) bool {
	var options resource.Request
	err := readOptions(query, &options)
	return err == nil && options.DryRun
}
