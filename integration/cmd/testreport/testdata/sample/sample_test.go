// Package sample has one test for each outcome that the runner distinguishes.
package sample

import (
	"errors"
	"os"
	"os/exec"
	"testing"

	"github.com/futago/futago/internal/test/tier"
)

func TestTiers(t *testing.T) {
	t.Run("quick", func(*testing.T) {})
	t.Run("lab (a|b)/c", func(t *testing.T) { tier.Lab(t) })
}

func TestTiers_Lab(t *testing.T) { tier.Lab(t) }

func TestLong(t *testing.T) {
	tier.Long(t)
	t.Run("long", func(*testing.T) {})
	t.Run("lab", func(t *testing.T) { tier.Lab(t) })
}

func TestSkipsPlainly(t *testing.T) { t.Skip("needs root") }
func TestLacks(t *testing.T)        { tier.Lacks(t, "a watchdog device") }
func TestElsewhere(t *testing.T)    { tier.Elsewhere(t, "make bench") }

func TestLateOnce(t *testing.T) {
	if os.Getenv("FUTAGO_TEST_RERUN") != "" {
		tier.Expired(t, "leader", errors.New("none"))
	}
}

func TestLateAlways(t *testing.T) { tier.Latef(t, "slow") }

func TestFault(t *testing.T) { t.Error("lost") }

func TestFaultThenLate(t *testing.T) {
	t.Error("lost")
	tier.Missedf(t, "slow")
}

func TestLateThenFault(t *testing.T) {
	t.Cleanup(func() { t.Error("lost") })
	tier.Missedf(t, "slow")
}

func TestViolation(t *testing.T) { tier.Expired(t, "trap", tier.Violation(errors.New("doubled"))) }

func TestStrict(t *testing.T) { tier.Strict(t, func() { tier.Missedf(t, "lost") }) }

// guest runs a test in a child process, as a virtual machine does.
func guest(t *testing.T, test string) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+test+"$")
	cmd.Env = tier.GuestEnv()
	if cmd.Env == nil {
		cmd.Env = []string{}
	}
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Fail()
	}
}

func TestGuestLateOnce(t *testing.T)   { guest(t, "TestLateOnce") }
func TestGuestLateAlways(t *testing.T) { guest(t, "TestLateAlways") }
func TestGuestFault(t *testing.T)      { guest(t, "TestLateThenFault") }
