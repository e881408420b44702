package acklink_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert/acklink"
)

func TestOnlyTheSignedLinkIsValid(t *testing.T) {
	now, key := time.Unix(1_800_000_000, 0), acklink.Key{1}
	link := acklink.Link{Alert: 12, Since: now.Unix(), Expires: now.Add(acklink.Life).Unix(), Channel: "ops@night", Serial: "A7", Recipient: `"night shift"@example.com`}
	_, token, _ := strings.Cut(key.Sign(link), "=")
	got, valid := key.Verify(token, now)
	if !valid || got != link {
		t.Fatalf("got %+v, %t", got, valid)
	}
	refuses := func(k acklink.Key, token string, at time.Time) {
		t.Helper()
		_, valid := k.Verify(token, at)
		if valid {
			t.Errorf("%q is valid at %s", token, at)
		}
	}
	refuses(key, token, now.Add(acklink.Life))
	refuses(acklink.Key{2}, token, now)
	for i := range token {
		refuses(key, token[:i], now)
		refuses(key, token[:i]+string(token[i]^1)+token[i+1:], now)
	}
}
