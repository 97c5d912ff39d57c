"""Decides what may leave a site with `data="own"`. Read `kinds` first."""
