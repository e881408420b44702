package monitoring_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

// The results are what an agent that does not mask sends.
func TestMask(t *testing.T) {
	m := monitoring.NewMask(&monitoring.Check{Command: &monitoring.Command{Env: map[string]resource.Secret{
		"DSN": "db://u:sample-key@h", "DB_PASSWORD": "left|right=1", "LANG": "C", "PGDATABASE": "shop", "LIMIT": "1000",
	}}})
	padding := strings.Repeat("x", 888)
	for _, c := range []struct {
		item monitoring.Item
		want string
	}{
		{monitoring.Item{Message: "CRITICAL: db://u:sample-key@h"}, " CRITICAL: ******** []"},
		{monitoring.Item{Key: "login-sample-key", Message: "bad sample-key"}, "login-******** bad ******** []"},
		{monitoring.Item{Message: "cannot use left"}.With("right", 1), " cannot use ******** [********=1]"},
		{monitoring.Item{Key: "shop"}.With("over1000", 1000), "shop  [over1000=1000]"},
		{monitoring.Item{Message: padding + "db://u:sampl"}, " " + padding + "******** []"},
	} {
		item := m.Result(monitoring.Result{c.item})[0]
		if got := fmt.Sprint(item.Key, " ", item.Message, " ", item.Values); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
	if got := m.Output("OK left|right=1|size=1000"); got != "OK ********|size=1000" {
		t.Errorf("got %q", got)
	}
}
