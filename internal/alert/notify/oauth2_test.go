package notify

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/alert"
)

type sharedTokens map[string]string

func (s sharedTokens) Newest(_ context.Context, configured string) string { return s[configured] }

func (s sharedTokens) Replace(_ context.Context, configured, successor string) bool {
	s[configured] = successor
	return true
}

func TestManagersShareAReplacedRefreshToken(t *testing.T) {
	var valid atomic.Int64
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.PostFormValue("refresh_token") != fmt.Sprint(valid.Load()) {
			http.Error(w, "outdated", http.StatusBadRequest)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":"a","expires_in":1,"refresh_token":"%d"}`, valid.Add(1))
	}))
	defer provider.Close()
	store := sharedTokens{}
	a, b := &Sender{Replaced: store}, &Sender{Replaced: store}
	for i, manager := range []*Sender{a, b, a, a, b} {
		if _, err := manager.token(t.Context(), &Channel{Name: "mail"}, &OAuth2{TokenURL: provider.URL, RefreshToken: "0"}); err != nil {
			t.Fatalf("message %d: %v", i, err)
		}
	}
}

func TestRenewalReplacesATokenThatIsStillValid(t *testing.T) {
	var issued atomic.Int64
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":"a","expires_in":3600,"refresh_token":"%d"}`, issued.Add(1))
	}))
	defer provider.Close()
	store := sharedTokens{}
	sender := &Sender{Replaced: store}
	c := &Channel{Name: "mail", Mail: &Mail{OAuth2: &OAuth2{TokenURL: provider.URL, RefreshToken: "0"}}}
	for _, want := range []string{"1", "2"} {
		err := sender.Send(t.Context(), c, alert.Message{RenewsToken: true})
		got := store.Newest(t.Context(), "0")
		if err != nil || got != want {
			t.Errorf("stored %q (%v), want %q", got, err, want)
		}
	}
}
