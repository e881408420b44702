package httpapi

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"hash"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

// Session cookies of the console. The prefix makes browsers refuse one that did
// not come over HTTPS from this very host (RFC 6265bis, 4.1.3.2).
const (
	cookieName = "__Host-futago"
	sessionFor = 12 * time.Hour
)

// A session is "name|end|mac": signed with the cluster's key and the user's
// present password hash, so that a new password ends it on both managers. The
// server keeps only those that were signed out.
func (a *authenticator) session(ctx context.Context, value string) (caller, error) {
	if strings.HasPrefix(value, ssoPrefix) {
		return a.sso.caller(ctx, value)
	}
	bad := access.ErrSessionEnded
	parts := strings.Split(value, "|")
	if len(parts) != 3 {
		return caller{}, bad
	}
	name, err := base64.RawURLEncoding.DecodeString(parts[0])
	if err != nil {
		return caller{}, bad
	}
	end, err := strconv.ParseInt(parts[1], 10, 64)
	if err != nil || a.o.Now().Unix() >= end {
		return caller{}, bad
	}
	if err := a.allowPassword(ctx, string(name)); err != nil {
		return caller{}, err
	}
	u, err := a.user(ctx, string(name))
	if hmac.Equal([]byte(parts[2]), []byte(a.sign(futago.User{Name: string(name), PasswordHash: directoryHash}, end))) {
		u, err = a.directoryUser(ctx, string(name), nil)
	}
	if err != nil {
		return caller{}, err
	}
	if u.PasswordHash == "" || !hmac.Equal([]byte(parts[2]), []byte(a.sign(u, end))) {
		return caller{}, bad
	}
	if err := a.checkSignedIn(ctx, parts[2]); err != nil {
		return caller{}, err
	}
	unchanged := a.unchanged(u)
	c := caller{name: u.Name, role: u.Role}
	c.check = func(ctx context.Context) error {
		if a.o.Now().Unix() >= end {
			return bad
		}
		return cmp.Or(a.checkSignedIn(ctx, parts[2]), unchanged(ctx))
	}
	c.signOut = func(ctx context.Context) error {
		return a.o.Services.Accounts.SignOut(ctx, access.SignOut{Session: parts[2], User: u.Name, Expires: time.Unix(end, 0).UTC()})
	}
	return c, nil
}

// checkSignedIn refuses the signature of a session that was signed out.
func (a *authenticator) checkSignedIn(ctx context.Context, signature string) error {
	isOut, err := a.o.Services.Accounts.IsSignedOut(ctx, signature)
	if isOut {
		return access.ErrSessionEnded
	}
	return err
}

func (a *authenticator) sign(u futago.User, end int64) string {
	mac := hmac.New(sha256.New, a.o.SessionKey[:])
	for _, s := range []string{"session", u.Name, strconv.FormatInt(end, 10), u.PasswordHash} {
		writeFramed(mac, s)
	}
	if u.Disablings > 0 {
		writeFramed(mac, strconv.Itoa(u.Disablings))
	}
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

// writeFramed hashes a part with its length, so that no two lists of parts meet.
func writeFramed(h hash.Hash, s string) {
	h.Write(binary.BigEndian.AppendUint32(nil, uint32(len(s))))
	h.Write([]byte(s))
}

// signIn checks a password and sets the session cookie.
func (a *authenticator) signIn(w http.ResponseWriter, r *http.Request, name, password string) error {
	u, err := a.password(r, name, password)
	draft := draftOf(r.Context())
	if err != nil {
		draft.Outcome = access.Refused
		return err
	}
	draft.Who, draft.Outcome = u.Name, access.SignedIn
	a.startSession(r.Context(), w, u)
	return nil
}

func (a *authenticator) startSession(ctx context.Context, w http.ResponseWriter, u futago.User) {
	value, _ := a.newSession(ctx, u)
	setSession(w, value)
}

func setSession(w http.ResponseWriter, value string) {
	http.SetCookie(w, &http.Cookie{
		Name: cookieName, Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteStrictMode, MaxAge: int(sessionFor / time.Second),
		Value: value,
	})
}

// newSession returns a session and its end. That comes a second earlier for each equal session that was signed out.
func (a *authenticator) newSession(ctx context.Context, u futago.User) (value string, end time.Time) {
	end = a.o.Now().Add(sessionFor).UTC().Truncate(time.Second)
	for errors.Is(a.checkSignedIn(ctx, a.sign(u, end.Unix())), access.ErrSessionEnded) {
		end = end.Add(-time.Second)
	}
	return base64.RawURLEncoding.EncodeToString([]byte(u.Name)) + "|" + strconv.FormatInt(end.Unix(), 10) + "|" + a.sign(u, end.Unix()), end
}

// signOut ends the session of a browser on both managers. Its cookie is removed also if that fails.
func (a *authenticator) signOut(w http.ResponseWriter, r *http.Request) error {
	http.SetCookie(w, &http.Cookie{Name: cookieName, Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteStrictMode, MaxAge: -1})
	cookies := r.CookiesNamed(cookieName)
	if len(cookies) == 0 {
		return nil
	}
	return a.endSession(r.Context(), cookies[0].Value)
}

// endSession ends a session of either kind, unless it is over.
func (a *authenticator) endSession(ctx context.Context, value string) error {
	if strings.HasPrefix(value, ssoPrefix) {
		return a.sso.end(ctx, value)
	}
	c, err := a.session(ctx, value)
	if futago.CodeOf(err) == futago.CodeUnauthorized {
		return nil
	}
	if err != nil {
		return err
	}
	return c.signOut(ctx)
}
