package bellwether

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"bellwether/internal/platform"
)

const (
	systemBase = "/run/bellwether"
	socketName = "http.sock"
	deepest    = 4 // A limit in case that a large folder is searched.
)

// find returns the socket of the one node that fits, by the same rules as the command bellwether.
func find(runDir string) (string, error) {
	if runDir == "" {
		runDir = os.Getenv("BELLWETHER_RUN_DIR")
	}
	if !platform.IsLinux {
		return findFake(runDir)
	}
	var s search
	if runDir != "" {
		s.visit(runDir, deepest)
		return s.result(runDir)
	}
	bases := defaultBases()
	for _, base := range bases {
		s.visit(base, deepest)
	}
	if len(s.nodes) == 0 && s.denied == nil {
		for _, base := range trialBases() {
			if isOurs(base) {
				s.visit(base, deepest)
			}
		}
	}
	if len(s.nodes) > 1 {
		s.nodes = answering(s.nodes) // A killed daemon leaves its folder behind.
	}
	return s.result(bases...)
}

// findFake returns the address of a fake node.
func findFake(runDir string) (string, error) {
	if port, err := os.ReadFile(filepath.Join(runDir, platform.PortFile)); runDir != "" && err == nil {
		return "127.0.0.1:" + string(port), nil
	}
	return "", &RefusedError{"forbidden", "bellwether needs Linux, and this is " + runtime.GOOS +
		": run the program in a container beside bellwetherd, or test it with bellwethertest.NewNode"}
}

func defaultBases() []string {
	if os.Geteuid() == 0 {
		return []string{systemBase}
	}
	if folder := os.Getenv("XDG_RUNTIME_DIR"); filepath.IsAbs(folder) {
		return []string{filepath.Join(folder, "bellwether"), systemBase}
	}
	if own := fmt.Sprint("/tmp/bellwether-", os.Geteuid()); isOurs(own) {
		return []string{own, systemBase}
	}
	return []string{systemBase}
}

// trialBases returns where tools/mesh.sh and bellwetherd --dev run their nodes. The latter always leads, so it must not
// take the place of a real daemon that is down.
func trialBases() []string {
	bases := []string{fmt.Sprint("/tmp/bellwether-mesh-", os.Geteuid())}
	signs := append(defaultBases(), "/etc/bellwether/mesh.toml", "/etc/bellwether.toml",
		fmt.Sprint("/tmp/bellwether-", os.Geteuid()), fmt.Sprintf("/run/user/%d/bellwether", os.Geteuid()))
	for _, sign := range signs {
		if _, err := os.Stat(sign); !errors.Is(err, fs.ErrNotExist) {
			return bases
		}
	}
	return append(bases, fmt.Sprint("/tmp/bellwether-dev-", os.Geteuid()))
}

// isOurs is asked of folders in /tmp, because any user can make them.
func isOurs(folder string) bool {
	info, err := os.Lstat(folder)
	return err == nil && info.IsDir() && platform.IsOurs(info)
}

func answering(nodes []string) (alive []string) {
	for _, node := range nodes {
		if connection, err := net.DialTimeout("unix", filepath.Join(node, socketName), time.Second); err == nil {
			connection.Close()
			alive = append(alive, node)
		}
	}
	return alive
}

type search struct {
	nodes  []string
	denied error
}

func (s *search) visit(folder string, depth int) {
	if info, err := os.Stat(filepath.Join(folder, socketName)); err == nil && info.Mode()&fs.ModeSocket != 0 {
		s.nodes = append(s.nodes, folder)
		return
	}
	entries, err := os.ReadDir(folder)
	if errors.Is(err, fs.ErrPermission) {
		s.denied = err
	}
	for _, entry := range entries {
		if entry.IsDir() && depth > 0 {
			s.visit(filepath.Join(folder, entry.Name()), depth-1)
		}
	}
}

func (s *search) result(bases ...string) (string, error) {
	const how = "with RunDir or with BELLWETHER_RUN_DIR in the environment"
	switch {
	case len(s.nodes) == 1:
		return filepath.Join(s.nodes[0], socketName), nil
	case len(s.nodes) > 1:
		text := fmt.Sprintf("several nodes are on this host: %s; choose one %s", strings.Join(s.nodes, ", "), how)
		return "", &RefusedError{"bad_request", text}
	case s.denied != nil:
		return "", fmt.Errorf("%w: run the program as the user of the daemon or as a member of its group", s.denied)
	}
	return "", fmt.Errorf("no daemon has run at or below %s: start bellwetherd, or name its run directory %s",
		strings.Join(bases, " or "), how)
}
