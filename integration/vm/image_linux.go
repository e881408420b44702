package vm

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/futago/futago/integration/internal/vmimage"
)

// Image writes a bootable image with Files and Modules into dir.
func (o Options) Image(ctx context.Context, dir string) (vmimage.Image, error) {
	k, err := findKernel()
	if err != nil {
		return vmimage.Image{}, errors.Join(err, errors.New("integration/deps.sh unpacks it"))
	}
	image := vmimage.Image{Kernel: k.image, Initrd: filepath.Join(dir, "initrd")}
	init, err := static(ctx, dir)
	if err != nil {
		return image, err
	}
	return image, k.pack(image.Initrd, init, o.Files, o.Modules)
}
