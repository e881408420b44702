package member

import "github.com/futago/futago/internal/futago"

// SetRegister writes durably down that this manager uses the register that text
// leads to, which is sealed, of the given generation. It is for clusters whose
// third vote is a register.
func (d *Dir) SetRegister(text string, generation uint64) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := d.node
	if n.ThirdVote != ThirdVoteRegister {
		return futago.Errorf(futago.CodeInvalid, "the third vote of cluster %s is not a register", n.ClusterName)
	}
	sealed, err := d.keys.sealLocal(text)
	if err != nil {
		return err
	}
	n.Invitation, n.Generation = sealed, generation
	if err := writeNode(d.path, n, d.keys); err != nil {
		return err
	}
	d.node = n
	return nil
}
