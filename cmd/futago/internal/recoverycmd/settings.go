package recoverycmd

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
)

// SettingsFlags say what becomes of the shared settings in a backup.
type SettingsFlags struct {
	Floating   []netip.Prefix `help:"Use these floating addresses instead of the backup's." placeholder:"CIDR" xor:"floating"`
	NoFloating bool           `help:"Take no floating address, as for a rehearsal." xor:"floating"`
	Hooks      bool           `help:"Also restore the programs that move the floating addresses. They run as root."`
	Targets    []string       `help:"Use these addresses that always respond instead of the backup's." placeholder:"IP"`
	Profile    string         `help:"Use this timing profile instead of the backup's: fast, standard or vm."`
}

// hostsOwn says which of the shared settings a host's file has.
type hostsOwn struct {
	Timing   config.Timing
	Floating struct {
		Addresses *[]string
		Interface string
		Take      string
	}
	Health struct{ Targets []string }
}

// readOwn inspects a configuration file. One that cannot be read sets nothing, and loading it reports why.
func readOwn(path string) (own hostsOwn) {
	raw, _ := os.ReadFile(path)
	text, _ := textfile.Decode(raw)
	_ = toml.Unmarshal([]byte(text), &own)
	return own
}

// restoredSettings is a host's configuration after a restore.
type restoredSettings struct {
	config.Config
	// notes say what was not restored, and why.
	notes []string
}

func (r *restoredSettings) note(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, args...))
}

// restore decides each shared setting: a flag wins over the host's file, and that over the backup, which may be nil.
func (f SettingsFlags) restore(cfg config.Config, own hostsOwn, saved *config.Shared) (restoredSettings, error) {
	r := restoredSettings{Config: cfg}
	if saved == nil {
		r.note("this backup is from before 0.9.0, and lacks the floating addresses, their hooks, the timing profile and the health targets: give --floating, --profile and --targets if the cluster had them")
	} else {
		f.takeSaved(&r, own, saved)
	}
	switch {
	case f.NoFloating:
		r.Floating = config.FloatingConfig{}
	case f.Floating != nil:
		r.Floating.Addresses = f.Floating
	}
	if f.Targets != nil {
		r.Health.Targets, r.Health.Quorum = f.Targets, 0
	}
	if f.Profile != "" {
		r.Timing = config.Timing{Profile: config.Profile(f.Profile)}
	}
	return r, r.Validate()
}

func (f SettingsFlags) takeSaved(r *restoredSettings, own hostsOwn, saved *config.Shared) {
	if own.Timing == (config.Timing{}) {
		r.Timing = saved.Timing
	} else if r.Timing != saved.Timing && f.Profile == "" {
		r.note("this host's [timing] wins over the backup's, whose profile is %s", saved.Timing.Profile)
	}
	elsewhere := f.NoFloating || f.Floating != nil && !slices.Equal(f.Floating, saved.Addresses)
	switch {
	case elsewhere && saved.Addresses != nil:
		r.note("the backup's floating addresses are left out: %s", listOf(saved.Addresses))
	case own.Floating.Addresses == nil:
		r.Floating.Addresses = saved.Addresses
	case !slices.Equal(r.Floating.Addresses, saved.Addresses) && f.Floating == nil:
		r.note("this host's floating.addresses win over the backup's: %s", listOf(saved.Addresses))
	}
	if saved.Interface != "" && own.Floating.Interface == "" && !f.NoFloating {
		_, missing := net.InterfaceByName(saved.Interface)
		if missing == nil {
			r.Floating.Interface = saved.Interface
		} else {
			r.note("floating.interface is left out, because this host has no %s", saved.Interface)
		}
	}
	hooks := saved.Hooks
	switch {
	case hooks == config.Hooks{} || own.Floating.Take != "" || f.NoFloating:
	case f.Hooks:
		r.Floating.Take, r.Floating.Release, r.Floating.Check = hooks.Take, hooks.Release, hooks.Check
	default:
		r.note("the programs that move the addresses are left out; --hooks restores them: %s", strings.Join([]string{hooks.Take, hooks.Release, hooks.Check}, " "))
	}
	switch {
	case len(saved.Targets) == 0 || len(own.Health.Targets) > 0 || f.Targets != nil:
	case elsewhere: // they belong to the old network
		r.note("the backup's health targets are left out; --targets sets them: %s", strings.Join(saved.Targets, ", "))
	default:
		r.Health.Targets, r.Health.Quorum = saved.Targets, saved.Quorum
	}
}

// checkAddresses refuses a floating address that is this host's own, or that another host still answers.
func (r *restoredSettings) checkAddresses(own string) error {
	for _, floating := range r.Floating.Addresses {
		if floating.Addr().String() == own {
			return futago.Errorf(futago.CodeInvalid, "the floating address %s is this host's own", own).WithAction("choose an unused address")
		}
		if address.Taken(floating, r.Floating.Interface) != nil {
			return futago.Errorf(futago.CodeConflict, "another host still answers at the floating address %s; nothing was changed", floating.Addr()).
				WithAction("stop that host, or give --floating with another address, or --no-floating")
		}
	}
	return nil
}

func (r *restoredSettings) show(t *aligned.Writer) {
	cli.Row(t, "Floating", listOf(r.Floating.Addresses))
	if r.Floating.Take != "" {
		cli.Row(t, "Hooks", cli.Printable(strings.Join([]string{r.Floating.Take, r.Floating.Release, r.Floating.Check}, " ")))
	}
	cli.Row(t, "Timing", r.Timing.Profile)
	if len(r.Health.Targets) > 0 {
		cli.Row(t, "Targets", cli.Printable(strings.Join(r.Health.Targets, ", ")))
	}
	for _, note := range r.notes {
		cli.Row(t, "Note", cli.Printable(note))
	}
}

func listOf(addresses []netip.Prefix) string {
	var texts []string
	for _, a := range addresses {
		texts = append(texts, a.String())
	}
	return cmp.Or(strings.Join(texts, ", "), "none")
}
