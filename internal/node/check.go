package node

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node/relayid"
)

// What a node may hold. Whoever needs more keeps it somewhere else.
const (
	maxLine    = 256       // characters of a name, a description, a value of a variable
	maxNotes   = 16 << 10  // bytes
	maxList    = 64        // host names, addresses, variables
	maxTimeout = time.Hour // of a request
	maxRetries = 100
	maxSlots   = 10_000
)

var platforms = []futago.Platform{futago.PlatformLinux, futago.PlatformWindows, futago.PlatformNetwork, futago.PlatformOther}

func invalid(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}

// checkID judges the id of a new node or scope.
func checkID(id futago.FacilityID) error {
	switch {
	case !id.Valid():
		return invalid("%q is not a valid ID", id).WithAction("use 1 to 64 letters, digits and . _ @ -, a letter or digit first")
	case BuiltIn(id):
		return invalid("%s is a built-in scope", id).WithAction("choose another id")
	}
	return nil
}

func checkPlatform(p futago.Platform) error {
	if !slices.Contains(platforms, p) {
		return invalid("platform %q is unknown", p).WithAction("use one of %q", platforms)
	}
	return nil
}

// checkNode names the first wrong field of a node.
func checkNode(n *futago.Node) error {
	if err := checkPlatform(n.Platform); err != nil {
		return err
	}
	for field, s := range map[string]string{"name": n.Name, "description": n.Description} {
		if err := checkLine(field, s); err != nil {
			return err
		}
	}
	switch {
	case len(n.Notes) > maxNotes:
		return invalid("notes have %d bytes", len(n.Notes)).WithAction("keep them below %d", maxNotes)
	case strings.ContainsFunc(n.Notes, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }):
		return invalid("notes have a control character that is neither a tab nor the end of a line")
	case len(n.HostNames) > maxList, len(n.Addresses) > maxList, len(n.Variables) > maxList:
		return invalid("there are more than %d host names, addresses or variables", maxList)
	case n.JobSlots < 0 || n.JobSlots > maxSlots:
		return invalid("job_slots %d is out of range", n.JobSlots).WithAction("use 0 to %d", maxSlots)
	}
	for _, h := range n.HostNames {
		if err := checkHostName(h); err != nil {
			return err
		}
	}
	for _, a := range n.Addresses {
		if err := checkAddress(a); err != nil {
			return err
		}
	}
	if len(n.PlainVariables) > maxList {
		return invalid("there are more than %d host names, addresses or variables", maxList)
	}
	for name, v := range n.Variables {
		if !futago.FacilityID(name).Valid() {
			return invalid("%q is not a valid variable name", name).WithAction("use letters, digits and . _ @ -, a letter or digit first")
		}
		if futago.Secret(v).Sealed() && n.IsSecret(name) { // it was checked in clear
			continue
		}
		if err := checkLine("variable "+name, v); err != nil {
			return err
		}
	}
	return cmp.Or(checkVia(n.Via), checkCredentials(n.Credentials), checkInventory(n.Inventory), checkAccess(n))
}

func checkCredentials(names []string) error {
	const maxCredentials = 16
	if len(names) > maxCredentials || slices.ContainsFunc(names, func(s string) bool { return !futago.FacilityID(s).Valid() }) {
		return invalid("credentials: must list up to %d valid names", maxCredentials).WithAction("see futago credential list")
	}
	return nil
}

func checkInventory(i *futago.Inventory) error {
	if i == nil {
		return nil
	}
	return cmp.Or(checkLine("inventory.model", i.Model), checkLine("inventory.serial", i.Serial), checkLine("inventory.firmware", i.Firmware),
		checkLine("inventory.system_name", i.SystemName), checkLine("inventory.engine", i.Engine), checkLine("inventory.host_key", i.HostKey))
}

func checkVia(via futago.FacilityID) error {
	if via != "" && !relayid.Valid(via) {
		return invalid("via: %q is not a valid relay", via).WithAction("name a node or a scope of nodes, or %s", relayid.Leader)
	}
	return nil
}

// checkLine takes text that is shown in one line.
func checkLine(field, s string) error {
	switch {
	case len([]rune(s)) > maxLine:
		return invalid("%s has more than %d characters", field, maxLine)
	case strings.ContainsFunc(s, unicode.IsControl):
		return invalid("%s has a control character or more than one line", field)
	}
	return nil
}

func checkHostName(h string) error {
	if _, err := netip.ParseAddr(h); err == nil {
		return invalid("host name %s is an address", h).WithAction("put it among the addresses")
	}
	if h == "" || len(h) > 253 || strings.ContainsFunc(h, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) || r == '/' || r == ',' }) {
		return invalid("%q is not a valid host name", h)
	}
	return nil
}

func checkAddress(a netip.Addr) error {
	switch {
	case !a.IsValid():
		return invalid("an address is empty")
	case a.Zone() != "":
		return invalid("address %s has a zone, which another host does not know", a).WithAction("leave the zone out")
	case a.IsUnspecified(), a.IsMulticast():
		return invalid("address %s is not a unicast address", a)
	}
	return nil
}

func checkAccess(n *futago.Node) error {
	if s := n.SNMP; s != nil {
		switch {
		case !slices.Contains([]string{"", "1", "2c", "3"}, s.Version):
			return invalid("snmp.version %q is unknown", s.Version).WithAction("use 1, 2c or 3")
		case (s.Version == "3") != (s.User != nil):
			return invalid("snmp.user is required for version 3, and invalid otherwise")
		case s.Timeout < 0 || s.Timeout.D() > maxTimeout, s.Retries < 0 || s.Retries > maxRetries:
			return invalid("snmp.timeout %s or snmp.retries %d is out of range", s.Timeout.D(), s.Retries).WithAction("use 0 to %s, and 0 to %d", maxTimeout, maxRetries)
		}
		if s.User != nil {
			if err := s.User.Validate(); err != nil {
				return err
			}
		}
	}
	// Settings without a user complete a shared credential.
	if s := n.SSH; s != nil && s.User == "" && (s.HostKey == "" || s.Password+s.PrivateKey != "") {
		return invalid("ssh.user is missing")
	}
	if w := n.WinRM; w != nil && w.User == "" && (w.Password != "" || w.Auth != "" || *w == futago.WinRMAccess{}) {
		return invalid("winrm.user is missing")
	}
	return checkRemote(n)
}
