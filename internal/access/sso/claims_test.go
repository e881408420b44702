package sso

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestClaimValues(t *testing.T) {
	var c claims
	if err := json.Unmarshal([]byte(`{"one":"a","list":["a","b"],"realm":{"roles":["c"]},"https://x.test/groups":["d"],"n":1,"none":null}`), &c); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"one": "a", "list": "a b", "realm.roles": "c", "https://x.test/groups": "d", "n": "", "none": "", "one.x": "", "absent": ""} {
		if got := strings.Join(c.values(name), " "); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}
