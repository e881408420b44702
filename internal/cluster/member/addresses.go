package member

import (
	"encoding/pem"
	"errors"
	"io/fs"
	"net"
	"os"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

func (a Addresses) newerThan(o Addresses) bool {
	return a.Joins > o.Joins || a.Joins == o.Joins && a.Revision > o.Revision
}

// canonical makes the spellings of one address comparable.
func canonical(address string) string {
	host, port, _ := net.SplitHostPort(address)
	if ip := net.ParseIP(host); ip != nil {
		host = ip.String()
	}
	return net.JoinHostPort(strings.ToLower(strings.TrimSuffix(host, ".")), port)
}

// checkUnused rejects a cluster address that another member publishes. API
// addresses may be shared, as behind a load balancer.
func checkUnused(members map[futago.MemberID]Addresses, m futago.MemberID, a Addresses) error {
	for id, other := range members {
		if c := canonical(a.Cluster); id != m && (c == canonical(other.Cluster) || c == canonical(other.API)) {
			return futago.Errorf(futago.CodeInvalid, "%s is the address of member %s", a.Cluster, id).
				WithAction("pass this host's own address as --cluster")
		}
	}
	return nil
}

// reissue writes a certificate for this member's new addresses. The key stays, so
// a crash at any point leaves a valid directory. The caller holds mu.
func (d *Dir) reissue(a Addresses) error {
	n := d.node
	if err := errors.Join(checkAddresses(n.Member, a), checkUnused(n.Members, n.Member, a)); err != nil {
		return err
	}
	if n.Member == futago.MemberW { // only API clients check names, and w has no API
		return nil
	}
	der, err := d.keys.sign(d.keys.leaf.PublicKey, n.ClusterID, n.Member, a, time.Now())
	if err != nil {
		return err
	}
	if err := os.Remove(pkiPath(d.path, floatingFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return atomicfile.WriteSummed(pkiPath(d.path, certFile), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600)
}
