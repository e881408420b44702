package configdir

import "testing"

// The label names a secret's variable, which must not pass to another site when the list changes.
func TestUseIsLabelledByItsNode(t *testing.T) {
	got := stringsOf([]byte(`{"uses":[{"node":"shop","http":{"password":"********"}}]}`))[0].label
	if got != "uses.shop.http.password" {
		t.Errorf("got the label %q", got)
	}
}
