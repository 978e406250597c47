package bellwethertest

// The calls of Lock. Those of one name get the lock one after the other, in the order in which they have asked.

import (
	"fmt"
	"path"
)

// firstFor returns the call that holds the same lock as s, or is the next to get it.
func (n *Node) firstFor(s *stream) *stream {
	for _, each := range n.candidates {
		if each.isLock && each.path == s.path {
			return each
		}
	}
	return s
}

// nextForLock returns the oldest call whose lock is free, or nil.
func (n *Node) nextForLock() *stream {
	for _, s := range n.candidates {
		if s.isLock && s.lockToken == 0 && n.firstFor(s) == s {
			return s
		}
	}
	return nil
}

// tellWaiters tells each waiting call when its lock has become held or free.
func (n *Node) tellWaiters() {
	isElsewhere := n.news[noShard].Leader != "" && !n.news[noShard].IsLeader
	for _, s := range n.candidates {
		if !s.isLock || s.lockToken != 0 {
			continue
		}
		isHeld := isElsewhere || n.firstFor(s) != s
		if isHeld && !s.knowsHeld {
			text := fmt.Sprintf("another call holds the lock %q", path.Base(s.path))
			s.say(fields{"event": "pending", "reason": "held", "text": text})
		} else if !isHeld && s.knowsHeld {
			s.say(fields{"event": "pending", "reason": "not_leading", "text": "this node does not lead yet"})
		}
		s.knowsHeld = isHeld
	}
}
