"""A character LSTM on a text. Arguments: the text, and how many pieces make a batch."""

import sys

import laconic
import torch
from torch import nn
from torch.utils.data import DataLoader, Dataset

LONG = 32


class Pieces(Dataset):
    """Pieces of a text, one after the other; each one's targets are the characters that follow its own."""

    def __init__(self, text):
        self.text = text

    def __len__(self):
        return (len(self.text) - 1) // LONG

    def __getitem__(self, piece):
        shown = self.text[piece * LONG : (piece + 1) * LONG + 1]
        return shown[:-1], shown[1:]


class Characters(nn.Module):
    def __init__(self, different, width):
        super().__init__()
        self.embedding = nn.Embedding(different, width // 4)
        self.lstm = nn.LSTM(width // 4, width, batch_first=True)
        self.output = nn.Linear(width, different)

    def forward(self, pieces):
        return self.output(self.lstm(self.embedding(pieces))[0]).transpose(1, 2)


def clipped(gradient):
    """To a norm of at most 1 for each tensor."""
    return gradient / gradient.norm().clamp(min=1)


with open(sys.argv[1], encoding="ascii") as file:
    written = file.read()
numbers = {character: number for number, character in enumerate(sorted(set(written)))}
text = torch.tensor([numbers[character] for character in written])
end = len(text) * 9 // 10

torch.set_num_threads(1)
torch.manual_seed(1)
model = Characters(len(numbers), 128)
for parameter in model.parameters():
    parameter.register_hook(clipped)

laconic.serve(
    model,
    nn.functional.cross_entropy,
    train=DataLoader(Pieces(text[:end]), batch_size=int(sys.argv[2])),
    test=DataLoader(Pieces(text[end:]), batch_size=500),
)
