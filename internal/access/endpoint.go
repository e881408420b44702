package access

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// EndpointName is the name of a cluster's only endpoint.
const EndpointName = "default"

const maxOutsideAddresses = 8

// Endpoint says how the cluster is reached from outside its own network.
type Endpoint struct {
	Name           string   `json:"name"`
	Addresses      []string `json:"addresses,omitempty" doc:"HOST:PORT of port forwardings or TCP balancers that lead to the API port."`
	ConsoleURL     string   `json:"console_url,omitempty" doc:"Where browsers reach the console, for links and single sign-on."`
	TrustedProxies []string `json:"trusted_proxies,omitempty" doc:"Addresses or networks of the HTTP proxies whose X-Forwarded-For header counts."`
}

// Endpoints declares the kind.
var Endpoints = resource.Declare(resource.Declaration[Endpoint]{
	Name: "endpoint", Plural: "endpoints", Class: "endpoint", Write: futago.RoleAdmin, Limit: 1,
	Doc:      "The endpoint, named default, has the cluster's outside addresses and trusted proxies.",
	Example:  "name: default\naddresses: [\"203.0.113.1:17701\"]\nconsole_url: https://futago.example.com\ntrusted_proxies: [192.0.2.5]",
	Validate: (*Endpoint).validate,
	Columns:  []string{"addresses", "console", "trusted proxies"},
	Row: func(e *Endpoint) []string {
		return []string{strings.Join(e.Addresses, " "), e.ConsoleURL, strings.Join(e.TrustedProxies, " ")}
	},
})

func (e *Endpoint) validate() error {
	if e.Name != EndpointName {
		return errors.New("name: the only endpoint is named default")
	}
	if len(e.Addresses) > maxOutsideAddresses {
		return fmt.Errorf("addresses: an endpoint has at most %d", maxOutsideAddresses)
	}
	for _, address := range e.Addresses {
		if !validAddress(address) {
			return fmt.Errorf("addresses: %q is not host:port", address)
		}
	}
	host := e.ConsoleHost()
	validURL := strings.HasPrefix(e.ConsoleURL, "https://") && (validAddress(host) || validAddress(host+":443"))
	if e.ConsoleURL != "" && !validURL {
		return errors.New("console_url: must be https://HOST or https://HOST:PORT")
	}
	for _, proxy := range e.TrustedProxies {
		if proxyNetwork(proxy).Bits() < 1 {
			return fmt.Errorf("trusted_proxies: %q is not a valid address or network of proxies", proxy)
		}
	}
	return checkLimit("trusted_proxies", e.TrustedProxies)
}

// validAddress admits nothing that a shell would interpret, because installation commands contain it.
func validAddress(address string) bool {
	host, port, err := net.SplitHostPort(address)
	if err != nil || address != net.JoinHostPort(host, port) {
		return false
	}
	number, err := strconv.ParseUint(port, 10, 16)
	named := len(host) <= 253 && dnsName.MatchString(host)
	return err == nil && number > 0 && (named || net.ParseIP(host) != nil)
}

// proxyNetwork returns the zero value for a text that is neither an address nor a network.
func proxyNetwork(text string) netip.Prefix {
	if a, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(a.Unmap(), a.Unmap().BitLen())
	}
	network, _ := netip.ParsePrefix(text)
	return network
}

// ConsoleHost returns the host of ConsoleURL, with its port if it has one.
func (e *Endpoint) ConsoleHost() string {
	return strings.TrimSuffix(strings.TrimPrefix(e.ConsoleURL, "https://"), "/")
}

// LinkBase returns the start of links in messages, or "" if the endpoint has none.
func (e *Endpoint) LinkBase() string {
	if e.ConsoleURL == "" && len(e.Addresses) > 0 {
		return "https://" + e.Addresses[0]
	}
	return e.ConsoleURL
}

// Hosts returns what the managers' certificates must name.
func (e *Endpoint) Hosts() (names []string, addresses []netip.Prefix) {
	for _, address := range append([]string{e.ConsoleHost()}, e.Addresses...) {
		host := (&url.URL{Host: address}).Hostname()
		if a, err := netip.ParseAddr(host); err == nil {
			addresses = append(addresses, netip.PrefixFrom(a, a.BitLen()))
		} else if host != "" {
			names = append(names, host)
		}
	}
	return names, addresses
}

// Trusts reports whether an address is that of a listed proxy.
func (e *Endpoint) Trusts(a netip.Addr) bool {
	return slices.ContainsFunc(e.TrustedProxies, func(proxy string) bool { return proxyNetwork(proxy).Contains(a.Unmap()) })
}

// Client returns who sent a request, given its peer and the values of X-Forwarded-For. Each proxy
// appends its own peer, so anything before the last untrusted address is the client's own claim.
func (e *Endpoint) Client(peer netip.Addr, forwardedFor []string) netip.Addr {
	const maxHops = 16
	rest := strings.Join(forwardedFor, ",")
	for hops := 0; hops < maxHops && e.Trusts(peer); hops++ {
		comma := strings.LastIndexByte(rest, ',')
		hop := strings.TrimSpace(rest[comma+1:])
		rest = rest[:max(comma, 0)]
		if host, _, err := net.SplitHostPort(hop); err == nil {
			hop = host
		}
		a, err := netip.ParseAddr(hop)
		if err != nil {
			break
		}
		peer = a.Unmap().WithZone("")
	}
	return peer
}
