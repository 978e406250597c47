"""The kinds of work that a campaign can judge; see campaign.py."""
