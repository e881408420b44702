// Package promalert turns alerts in the manner of Prometheus, which are labels and annotations,
// into Futago's. They come from alerting rules and through Alertmanager's API. It is pure.
package promalert

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
)

const (
	labelAlertName = "alertname"
	labelSeverity  = "severity"
	// maxKey is the longest key that a monitor's result and an alert both keep as it is.
	maxKey = 200
)

// HostOf returns the host in the value of an instance label: HOST, HOST:PORT or a URL.
func HostOf(instance string) string {
	if u, err := url.Parse(instance); err == nil && u.Hostname() != "" {
		return u.Hostname()
	}
	instance, _, _ = strings.Cut(instance, "/")
	if host, _, err := net.SplitHostPort(instance); err == nil {
		return host
	}
	return strings.Trim(instance, "[]")
}

// NodeOf returns the node that has an instance's host as its ID, a host name or an address. It
// returns "" if there is none, or more than one.
func NodeOf(nodes *node.Index, instance string) futago.FacilityID {
	host := HostOf(instance)
	if _, found := nodes.Node(futago.FacilityID(host)); found {
		return futago.FacilityID(host)
	}
	origin := futago.Origin{Host: strings.ToLower(host)}
	if a, err := netip.ParseAddr(host); err == nil {
		origin = futago.Origin{Address: a.WithZone("").Unmap()}
	}
	if found := nodes.Origin(origin); len(found) == 1 && found[0] != futago.ScopeUnregistered {
		return found[0]
	}
	return ""
}

// Registered returns the node that the label node names, or else that of the label instance, or "".
func Registered(nodes *node.Index, labels exposition.Labels) futago.FacilityID {
	id := futago.FacilityID(labels.Get(exposition.Node))
	if _, found := nodes.Node(id); found {
		return id
	}
	return NodeOf(nodes, labels.Get(exposition.Instance))
}

// NodeInKey returns the node that the key of a rule's alert starts with, or "".
func NodeInKey(key string) string {
	first, _, _ := strings.Cut(key, ",")
	if node, found := strings.CutPrefix(first, exposition.Node+"="); found && futago.FacilityID(node).Valid() {
		return node
	}
	return ""
}

// keyOf lists labels as name=value. A long list loses its end to a hash of the whole.
func keyOf(labels []exposition.Label) string {
	pairs := make([]string, len(labels))
	for i, l := range labels {
		pairs[i] = alert.LabelPair(l.Name, l.Value)
	}
	whole := strings.Join(pairs, ",")
	key, sum := whole, sha256.Sum256([]byte(whole))
	for n := maxKey - 17; len(key) > maxKey || (alert.Subject{Key: key}).Clipped().Key != key; n -= 8 {
		key = fmt.Sprintf("%s~%x", monitoring.Clip(whole, max(n, 0)), sum[:8])
	}
	return key
}

// IsWarning reports whether a severity label stands for less than a critical alert.
func IsWarning(severity string) bool {
	return slices.Contains([]string{"warning", "warn", "average", "medium", "minor", "low", "ticket", "notice", "info", "information", "none"}, strings.ToLower(severity))
}

// messageOf starts with the annotations that describe the problem.
func messageOf(annotations map[string]string) string {
	first := []string{"summary", "description", "message"}
	var parts []string
	for _, name := range first {
		if text := strings.TrimSpace(annotations[name]); text != "" {
			parts = append(parts, text)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(annotations)) {
		if text := strings.TrimSpace(annotations[name]); text != "" && !slices.Contains(first, name) {
			parts = append(parts, name+": "+text)
		}
	}
	return strings.Join(parts, "; ")
}
