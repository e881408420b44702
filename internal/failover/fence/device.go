// Package fence declares the devices that power a host off, and runs their fence agents.
package fence

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/resource"
)

const (
	defaultTimeout = time.Minute
	defaultDelay   = 5 * time.Second
	maxWait        = 15 * time.Minute
	maxParams      = 32
	maxValue       = 4096
)

// Device can power off a manager's host, or a node of a pair. The other manager or the leader uses it.
type Device struct {
	Name     string                     `json:"name"`
	Host     string                     `json:"host" doc:"The host that this device powers off: that of manager a or b, or a node of a pair."`
	Agent    string                     `json:"agent" doc:"The fence agent, such as fence_ipmilan. It must be installed on the other manager's host, or for a node on both."`
	Address  string                     `json:"address,omitempty" doc:"The address of the BMC, hypervisor or power switch, without a port."`
	User     string                     `json:"user,omitempty"`
	Password resource.Secret            `json:"password,omitempty"`
	Plug     string                     `json:"plug,omitempty" doc:"The virtual machine, instance or outlet."`
	Params   map[string]string          `json:"params,omitempty" doc:"Further parameters from the agent's manual page."`
	Secrets  map[string]resource.Secret `json:"secrets,omitempty" doc:"Further parameters that are credentials."`
	Order    int                        `json:"order,omitempty" doc:"A host's devices are tried by ascending order, then by name."`
	Timeout  futago.Duration            `json:"timeout,omitempty" doc:"For one call of the agent. Default 1m."`
	Delay    futago.Duration            `json:"delay,omitempty" doc:"How much longer a standby waits before it powers off a running leader. Default 5s."`
	StayOff  bool                       `json:"stay_off,omitempty" doc:"Do not power the host on again after fencing it."`
	Restored bool                       `json:"restored,omitzero" doc:"Set by a restore. The device is not used until you have checked which host it controls, and removed this."`
}

// FencedHost is the class of an assumed target that says that a host is about to get a device.
const FencedHost = "fenced host"

// Devices is the declared kind.
var Devices = resource.Declare(resource.Declaration[Device]{
	Name: "fence-device", Plural: "fence-devices", Class: "fence device", Write: futago.RoleAdmin, Limit: 8 + 4*limits.Pairs,
	Doc:         "A fence device lets a manager power off the other manager's host, or a node of a pair.",
	Example:     "name: bmc-a\nhost: a\nagent: fence_ipmilan\naddress: 192.0.2.21\nuser: futago\npassword: secret\nparams: {lanplus: \"1\"}",
	Validate:    (*Device).validate,
	ValidateAll: distinct,
	References: func(d *Device) []resource.Ref {
		if !d.ofNode() {
			return nil
		}
		return []resource.Ref{{Field: "host", Class: resource.ClassFacility, Name: d.Host, Owner: true, Detach: resource.Remove}}
	},
	Columns: []string{"host", "agent", "address", "plug", "order"},
	Row:     func(d *Device) []string { return []string{d.Host, d.Agent, d.Address, d.Plug, strconv.Itoa(d.Order)} },
})

func (d *Device) ofNode() bool { return groupdef.IsNode(futago.MemberID(d.Host)) }

// Of returns the devices of a host in the order in which they are tried.
func Of(all []Device, host futago.MemberID) []Device {
	list := slices.DeleteFunc(slices.Clone(all), func(d Device) bool { return d.Host != string(host) })
	slices.SortFunc(list, func(x, y Device) int { return cmp.Or(cmp.Compare(x.Order, y.Order), cmp.Compare(x.Name, y.Name)) })
	return list
}

// StandbyDelay is Delay with its default.
func (d *Device) StandbyDelay() time.Duration { return cmp.Or(d.Delay.D(), defaultDelay) }

// powerless agents report "off" for a host that keeps running: most only cut it from storage.
const powerless = "ack_manual aws_vpc_net brocade cisco_mds compute dummy evacuate heuristics_ping ifmib kdump mpath sanbox2 sbd scsi"

func (d *Device) validate() error {
	kind, named := strings.CutPrefix(d.Agent, "fence_")
	switch {
	case futago.MemberID(d.Host).Peer() == "" && !d.ofNode():
		return errors.New("host: must be a, b or a node of a pair")
	case !named || !isWord(kind):
		return errors.New("agent: must be the name of a fence agent, such as fence_ipmilan, without a directory")
	case slices.Contains(strings.Fields(powerless), kind):
		return fmt.Errorf("agent: %s does not confirm that a host is powered off", d.Agent)
	case d.Timeout != 0 && (d.Timeout.D() < time.Second || d.Timeout.D() > maxWait):
		return errors.New("timeout: must be 1s to 15m")
	case d.Delay < 0 || d.Delay.D() > maxWait:
		return errors.New("delay: must be at most 15m")
	case len(d.Params)+len(d.Secrets) > maxParams:
		return fmt.Errorf("params: at most %d, including secrets", maxParams)
	}
	// Agents insert these into command lines without quoting.
	for field, value := range map[string]string{"address": d.Address, "plug": d.Plug} {
		if strings.ContainsAny(value, ";&|`$<>\\\"'") || strings.HasPrefix(value, "-") || field == "address" && strings.Contains(value, " ") {
			return fmt.Errorf("%s: %q has characters that the agent could take for a command", field, value)
		}
	}
	return d.validateParams()
}

func (d *Device) validateParams() error {
	for key := range d.Params {
		if err := checkKey("params", key); err != nil {
			return err
		}
		_, twice := d.Secrets[key]
		if twice || key == "hexadecimal_kg" || futago.IsCredentialName(key) && !strings.HasSuffix(key, "_script") {
			return fmt.Errorf("params.%s: is a credential, and belongs only in secrets", key)
		}
	}
	for key := range d.Secrets {
		if err := checkKey("secrets", key); err != nil {
			return err
		}
	}
	for key, value := range d.parameters() {
		if len(value) > maxValue || strings.ContainsFunc(value, unicode.IsControl) {
			return fmt.Errorf("%s: must be one line of at most %d bytes", key, maxValue)
		}
	}
	return nil
}

func checkKey(field, key string) error {
	own := map[string]string{
		"ip": "address", "ipaddr": "address", "username": "user", "login": "user",
		"password": "password", "passwd": "password", "plug": "plug", "port": "plug", "delay": "delay",
	}
	switch {
	case !isWord(key):
		return fmt.Errorf("%s: %q is not a parameter's name; use letters, digits and _", field, key)
	case own[key] != "":
		return fmt.Errorf("%s.%s: use the field %s instead", field, key, own[key])
	case strings.HasPrefix(key, "pcmk_"):
		return fmt.Errorf("%s.%s: is a setting of Pacemaker, not of the agent", field, key)
	case slices.Contains([]string{"action", "option", "help", "version", "missing_as_off", "network_fencing"}, key):
		return fmt.Errorf("%s.%s: would let the agent report success for a host that still runs", field, key)
	}
	return nil
}

func isWord(s string) bool {
	return s != "" && len(s) <= 64 && !strings.ContainsFunc(s, func(r rune) bool {
		return r > unicode.MaxASCII || r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
}

// parameters returns what the agent reads, by the agent's names.
func (d *Device) parameters() map[string]string {
	all := map[string]string{"ip": d.Address, "username": d.User, "password": string(d.Password), "plug": d.Plug}
	maps.DeleteFunc(all, func(_, value string) bool { return value == "" })
	maps.Copy(all, d.Params)
	for key, value := range d.Secrets {
		all[key] = string(value)
	}
	return all
}

// distinct refuses a definition that was copied to another host unchanged.
func distinct(all []Device) error {
	seen := map[string]Device{}
	for _, d := range slices.SortedStableFunc(slices.Values(all), func(x, y Device) int { return cmp.Compare(x.Host, y.Host) }) {
		machine := fmt.Sprintf("%q %q %q %q", d.Agent, d.Address, d.Plug, d.Params)
		first, found := seen[machine]
		if found && first.Host != d.Host {
			return fmt.Errorf("%s and %s would power off the same machine: correct address or plug", first.Name, d.Name)
		}
		seen[machine] = d
	}
	return nil
}

// Unconfirmed returns why a device from a backup must not be used, or nil.
func (d *Device) Unconfirmed() error {
	if !d.Restored {
		return nil
	}
	return fmt.Errorf("it comes from a backup, and may control a host of the old cluster: check it with futago fence-device edit %s, and remove the line restored", d.Name)
}
