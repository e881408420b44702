// Package monitoringtest helps to test monitors.
package monitoringtest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/yamljson"
)

// Parse returns the valid monitor "m" on node "n1" with further fields in YAML flow style.
func Parse(t testing.TB, fields string) *monitoring.Monitor {
	t.Helper()
	list, err := yamljson.Read[monitoring.Monitor]([]byte("{name: m, on: n1, " + fields + "}"))
	if err == nil {
		err = list[0].Validate()
	}
	if err != nil {
		t.Fatalf("%s: %v", fields, err)
	}
	return &list[0]
}

// Expect matches a pattern against a result's verdicts: lines of key, priority, values and message.
func Expect(t testing.TB, m *monitoring.Monitor, r monitoring.Result, want string) {
	t.Helper()
	var lines []string
	for _, v := range monitoring.NewPolicy(m).Judge(r) {
		lines = append(lines, strings.TrimSpace(fmt.Sprintln(v.Key, v.Priority, v.Measurements(), v.Message)))
	}
	if got := strings.Join(lines, "\n"); !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("%s: got %q, want %q", m.Type().Name, got, want)
	}
}

// Await polls until a pattern matches what get returns.
func Await(t testing.TB, want string, get func() string) {
	t.Helper()
	re := regexp.MustCompile(want)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		if got := get(); re.MatchString(got) {
			return
		} else if time.Now().After(deadline) {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
}

// Keys leaves secrets in plain text.
type Keys struct{}

// Seal implements resource.Keys.
func (Keys) Seal(plain string) (futago.Secret, error) { return futago.Secret(plain), nil }

// Open implements resource.Keys.
func (Keys) Open(sealed futago.Secret) (string, error) { return sealed.Reveal(), nil }
