"""Tests the memory that a loop reports for the check against its machine's limit."""

import torch

from laconic._script import least_memory


def test_only_what_adam_has_still_to_allocate_on_the_cpu_counts():
    weight, frozen = torch.zeros(100, requires_grad=True), torch.zeros(50)
    adam = torch.optim.AdamW([weight, frozen, torch.zeros(70, device="meta", requires_grad=True)])
    assert least_memory.of_first_step([adam]) == 3 * 400
    assert least_memory.of_first_step([torch.optim.SGD([weight], 0.1)]) == 0
    weight.sum().backward()
    adam.step()
    assert least_memory.of_first_step([adam]) == 0


def test_the_moments_of_a_saved_state_are_known_before_the_first_step():
    tensors = [torch.zeros(100, requires_grad=True), torch.zeros(50)]
    assert least_memory.of_moments([torch.optim.AdamW(tensors)]) == (800, 800)
    assert least_memory.of_moments([torch.optim.Adam(tensors, amsgrad=True)]) == (1200, 1200)
    assert least_memory.of_moments([torch.optim.SGD(tensors, 0.1), torch.optim.SGD(tensors, 0.1, 0.9)]) == (400, 400)
    assert least_memory.of_moments([torch.optim.Adafactor(tensors)]) == (0, 800)
