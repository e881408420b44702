package httpapi

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access/password"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

const tokensPath = "/api/v1/tokens"

// TokenView is a token without the hash of its secret.
type TokenView struct {
	ID        string      `json:"id" doc:"Identifies it in paths."`
	Name      string      `json:"name"`
	Role      futago.Role `json:"role"`
	CreatedBy string      `json:"created_by" doc:"The user or token that created it."`
	CreatedAt time.Time   `json:"created_at,omitzero" doc:"When it was created."`
	ExpiresAt time.Time   `json:"expires_at,omitzero" doc:"Missing if it never expires."`
}

// NewToken is the body that makes an API token.
type NewToken struct {
	Name      string          `json:"name" minLength:"1" maxLength:"64" pattern:"^[^\\x00-\\x1f\\x7f]+$" patternDescription:"printable" doc:"Name that describes the token's purpose."`
	Role      futago.Role     `json:"role"`
	ExpiresIn futago.Duration `json:"expires_in,omitempty" doc:"Validity period; by default the token never expires."`

	AllowDuplicate bool `json:"allow_duplicate,omitempty" doc:"Do not warn if a valid token has the same name."`
}

// CreatedToken is the answer; the token itself is shown only here.
type CreatedToken struct {
	ID        string    `json:"id" doc:"Identifies it in paths."`
	Token     string    `json:"token" doc:"Send it as Authorization: Bearer."`
	ExpiresAt time.Time `json:"expires_at,omitzero" doc:"Missing if it never expires."`
}

// NewJoinToken is the body that issues a join token.
type NewJoinToken struct {
	Member futago.MemberID `json:"member" doc:"Which member joins."`
	Valid  futago.Duration `json:"valid,omitempty" doc:"Validity period of the token: 1m to 168h; the default is 1h."`
}

// JoinToken is a token that lets a member or agents in.
type JoinToken struct {
	Token             string    `json:"token"`
	ExpiresAt         time.Time `json:"expires_at"`
	InstallSh         string    `json:"install_sh,omitempty" doc:"For an enrolment token: the command that installs and enrols an agent on Linux."`
	InstallPowerShell string    `json:"install_powershell,omitempty" doc:"The same for Windows."`
}

// Bounds of the life of tokens that let somebody in.
const (
	joinDefault = time.Hour
	joinMin     = time.Minute
	joinMax     = 7 * 24 * time.Hour
)

func (a *API) joinTokenOperation(api huma.API) {
	op := huma.Operation{
		OperationID: "create-join-token", Method: http.MethodPost, Path: "/api/v1/join-tokens", Tags: []string{"cluster"}, Summary: "Create a join token",
		Description: "A one-time token for futago join, valid at the manager that issued it, whether leader or standby.", DefaultStatus: http.StatusCreated,
	}
	errorsOf(&op, http.StatusConflict)
	register(a, api, op, rest.Only(futago.RoleAdmin), a.createJoinToken)
}

// createMissingToken creates a token. With keep_existing, a valid one of that name does instead.
func createMissingToken(ctx context.Context, w write, n NewToken) (id string, reply CreatedToken, _ error) {
	if !flagOf(ctx, keepExisting) {
		return createToken(ctx, w, n)
	}
	err := w.to.Objects.InTurn(ctx, w.who, func(ctx context.Context) error {
		if err := w.o.Services.Cluster.VerifyRead(ctx); err != nil {
			return err
		}
		own, _, _ := w.deriveToken(w.who)
		found, err := namesakes(ctx, w, futago.Token{ID: own, Name: n.Name}, math.MaxInt)
		if err != nil {
			return err
		}
		if len(found) == 0 {
			id, reply, err = createToken(ctx, w, n)
			return err
		}
		i := slices.IndexFunc(found, func(t futago.Token) bool { return t.Role == n.Role })
		if i < 0 {
			return inputfact.TokenRoleDiffers.Error(futago.CodeConflict, n.Name, found[0].Role)
		}
		id, reply = found[i].ID, CreatedToken{ID: found[i].ID, ExpiresAt: found[i].ExpiresAt}
		w.who.Request.Effect.Record(nil, w.who.Request.DryRun)
		return nil
	})
	return id, reply, err
}

func createToken(ctx context.Context, w write, n NewToken) (id string, _ CreatedToken, _ error) {
	err := w.checkRoleExists(ctx, n.Role)
	if err != nil {
		return "", CreatedToken{}, err
	}
	id, secret, hash := password.NewToken()
	if keyed(ctx) {
		// The repetition of a request must hand out the token that the first one
		// recorded, which it may have lost with its answer.
		id, secret, hash = w.deriveToken(w.who)
	}
	t := futago.Token{ID: id, Name: n.Name, Role: n.Role, SecretHash: hash}
	switch d := n.ExpiresIn.D(); {
	case d < 0:
		return "", CreatedToken{}, futago.Errorf(futago.CodeInvalid, "body.expires_in: %s is not a positive duration", d).WithAction("use a positive duration, like 720h")
	case d > 0:
		t.ExpiresAt = w.o.Now().Add(d).UTC().Truncate(time.Second)
	}
	if !n.AllowDuplicate {
		if err := warnOfNamesakes(ctx, w, t); err != nil {
			return "", CreatedToken{}, err
		}
	}
	if w.who.Request.DryRun {
		id, secret = "", ""
	}
	return id, CreatedToken{ID: id, Token: secret, ExpiresAt: t.ExpiresAt}, w.to.Accounts.PutToken(ctx, w.who, t)
}

// warnOfNamesakes names the valid tokens that have a new token's name. A script that creates
// its token on every run would otherwise collect them unnoticed.
func warnOfNamesakes(ctx context.Context, w write, created futago.Token) error {
	found, err := namesakes(ctx, w, created, maxNamesakes+1)
	request := w.who.Request
	for _, t := range found[:min(len(found), maxNamesakes)] {
		request.Notes = append(request.Notes, fact.Text(inputfact.TokenNameTaken.New(t.Name, t.ID)))
	}
	if len(found) > maxNamesakes {
		request.Notes = append(request.Notes, fact.Text(inputfact.MoreTokensNamed.New(created.Name)))
	}
	return err
}

// maxNamesakes is how many tokens that warning names.
const maxNamesakes = 5

// namesakes returns other valid tokens that have a new token's name. It may stop once it has enough.
func namesakes(ctx context.Context, w write, created futago.Token, enough int) (found []futago.Token, err error) {
	now := w.o.Now()
	matches := func(t *futago.Token) bool {
		if t.Name != created.Name {
			return false
		}
		expired := !t.ExpiresAt.IsZero() && !now.Before(t.ExpiresAt)
		repeated := t.ID == created.ID // by a request with the same idempotency key
		return !expired && !repeated
	}
	found, err = w.to.Accounts.FindTokens(enough, matches)
	slices.SortFunc(found, func(a, b futago.Token) int { return strings.Compare(a.ID, b.ID) })
	return found, err
}

// deriveToken makes a token of a proposal id under the cluster's key: the same
// on both managers, and as good as random to everybody else.
func (a *API) deriveToken(who service.Actor) (id, token, hash string) {
	part := func(name string) []byte {
		mac := hmac.New(sha256.New, a.o.SessionKey[:])
		writeFramed(mac, name)
		writeFramed(mac, string(who.Proposal[:]))
		return mac.Sum(nil)
	}
	token = "fgt_" + hex.EncodeToString(part("token id")[:8]) + "." + base64.RawURLEncoding.EncodeToString(part("token secret"))
	id, hash, _ = password.SplitToken(token) // it has the form of one
	return id, token, hash
}

func (a *API) createJoinToken(ctx context.Context, in *struct{ Body NewJoinToken }) (*body[JoinToken], error) {
	valid, err := tokenLife(in.Body.Valid, joinMax)
	if err != nil {
		return nil, err
	}
	token, err := a.o.Services.Cluster.IssueJoinToken(ctx, in.Body.Member, valid)
	return &body[JoinToken]{JoinToken{Token: token, ExpiresAt: a.o.Now().Add(valid).UTC()}}, err
}

// tokenLife checks how long a token that lets somebody in is to be good for.
func tokenLife(d futago.Duration, longest time.Duration) (time.Duration, error) {
	valid := cmp.Or(d.D(), joinDefault)
	if valid < joinMin || valid > longest {
		return 0, futago.Errorf(futago.CodeInvalid, "body.valid: %s is out of range", valid).WithAction("use %s to %s", joinMin, longest)
	}
	return valid, nil
}

func listTokens(ctx context.Context, b service.Services, _ record.Range) ([]TokenView, error) {
	tokens, err := b.Accounts.Tokens(ctx)
	list := make([]TokenView, len(tokens))
	for i, t := range tokens {
		list[i] = viewOfToken(t)
	}
	return list, err
}

func viewOfToken(t futago.Token) TokenView {
	return TokenView{ID: t.ID, Name: t.Name, Role: t.Role, CreatedBy: t.CreatedBy, CreatedAt: t.CreatedAt, ExpiresAt: t.ExpiresAt}
}
