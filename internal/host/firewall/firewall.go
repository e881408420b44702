// Package firewall finds the ports that firewalld or ufw blocks on this host. It changes nothing.
package firewall

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"
)

// timeout limits all questions to the firewalls.
const timeout = 10 * time.Second

// Port is a port of "tcp" or "udp".
type Port struct {
	Number   uint16
	Protocol string
}

// String returns the form 514/udp, which both firewalls accept.
func (p Port) String() string { return strconv.Itoa(int(p.Number)) + "/" + p.Protocol }

// in reports whether a port matches a list such as 80,7700:7706/tcp or 7700-7706/tcp. A list without a protocol has both.
func (p Port) in(list string) bool {
	numbers, protocol, _ := strings.Cut(list, "/")
	if protocol != "" && protocol != p.Protocol {
		return false
	}
	for span := range strings.SplitSeq(strings.ReplaceAll(numbers, ":", "-"), ",") {
		first, last, _ := strings.Cut(span, "-")
		low, errLow := strconv.Atoi(first)
		high, errHigh := strconv.Atoi(cmp.Or(last, first))
		if errLow == nil && errHigh == nil && low <= int(p.Number) && int(p.Number) <= high {
			return true
		}
	}
	return false
}

// Need is what other hosts must reach for one role of this host.
type Need struct {
	// Service is the firewalld service that the package has for the role.
	Service string
	// Address is this host's, and selects the interface. It may be zero.
	Address netip.Addr
	Ports   []Port
}

// Add adds the ports of listen addresses. It skips those that are empty or on loopback.
func (n *Need) Add(protocol string, addresses ...string) {
	for _, address := range addresses {
		host, port, _ := net.SplitHostPort(address) // an empty one has no port
		number, _ := strconv.ParseUint(port, 10, 16)
		ip, _ := netip.ParseAddr(host)
		if p := (Port{uint16(number), protocol}); number != 0 && host != "localhost" && !ip.IsLoopback() && !slices.Contains(n.Ports, p) {
			n.Ports = append(n.Ports, p)
		}
	}
	slices.SortFunc(n.Ports, func(a, b Port) int {
		return cmp.Or(cmp.Compare(a.Number, b.Number), cmp.Compare(a.Protocol, b.Protocol))
	})
}

// Block is the ports that one firewall blocks.
type Block struct {
	// Firewall names it, with its zone if it has one.
	Firewall string
	Ports    []Port
	// Command opens them to all hosts, also after a reboot.
	Command string
}

// List returns the ports, separated by commas.
func (b *Block) List() string { return join(b.Ports, "", ", ") }

func join(ports []Port, prefix, separator string) string {
	words := make([]string, len(ports))
	for i, p := range ports {
		words[i] = prefix + p.String()
	}
	return strings.Join(words, separator)
}

// ask runs a firewall's command. It reports false if the command is missing or fails.
type ask func(ctx context.Context, name string, args ...string) (output string, ok bool)

func run(ctx context.Context, name string, args ...string) (string, bool) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = append(os.Environ(), "LC_ALL=C", "LANGUAGE=C")
	out, err := cmd.Output()
	return string(out), err == nil
}

// Blocks returns what each active firewall blocks. A port that is open to some sources counts as open.
// Only root can read the rules, so it returns nothing for other users.
func Blocks(ctx context.Context, n Need) (blocks []Block) {
	if os.Geteuid() != 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	link := interfaceOf(n.Address)
	for _, b := range []Block{askFirewalld(ctx, run, n, link), askUFW(ctx, run, n, link)} {
		if len(b.Ports) > 0 {
			blocks = append(blocks, b)
		}
	}
	return blocks
}

// interfaceOf returns the name of the interface that has an address, or "".
func interfaceOf(address netip.Addr) string {
	links, _ := net.Interfaces() // the default zone applies then
	for _, link := range links {
		prefixes, _ := link.Addrs()
		for _, text := range prefixes {
			if prefix, err := netip.ParsePrefix(text.String()); err == nil && prefix.Addr() == address {
				return link.Name
			}
		}
	}
	return ""
}
