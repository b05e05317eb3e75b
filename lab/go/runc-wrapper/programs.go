package main

import (
	"os"
	"path/filepath"
)

// mountPrograms mounts the large files that an image only links to: see talos/images.py and machines/talos-node-inside.sh.
func mountPrograms(c map[string]any, bundle string) {
	if _, err := os.Stat(filepath.Join(bundle, "rootfs", "lab-programs")); err != nil {
		return
	}
	mounts, _ := c["mounts"].([]any)
	c["mounts"] = append(mounts, map[string]any{
		"type": "bind", "source": "/run/lab-programs", "destination": "/lab-programs", "options": []string{"bind", "ro"},
	})
}
